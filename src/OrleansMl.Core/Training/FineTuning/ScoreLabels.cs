using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Matches the scores of an imported model with the classes of a dataset.</summary>
internal static class ScoreLabels
{
    /// <summary>Returns the class of each score. A result of another length than <paramref name="width"/> means that they do not match.</summary>
    /// <param name="head">The head, with the dataset's classes.</param>
    /// <param name="labels">The model's labels; empty if it has none.</param>
    /// <param name="width">The number of scores.</param>
    public static IReadOnlyList<string> ClassesOf(
        HeadPlan head,
        IReadOnlyList<string> labels,
        int width
    )
    {
        if (head.Source?.Kind is ColumnKind.Boolean && labels.Count == 2)
        {
            var isFirstTrue = IsFirstTrue(labels, head);
            return
            [
                CategoryText.Of(head.Source, isFirstTrue),
                CategoryText.Of(head.Source, !isFirstTrue),
            ];
        }

        // Integer targets are class indices, unless the model's labels are integers themselves.
        var areIndices =
            head.IntegerClasses
            && (
                labels.Count == 0
                || !labels.All(label => long.TryParse(label, CultureInfo.InvariantCulture, out _))
            );
        if (!areIndices)
            return labels.Count == 0 ? head.Classes : SpelledAs(labels, head.Classes);

        // A few small integers are more likely another task. Without labels, only a gap shows that a class is absent.
        if (2 * head.Classes.Count <= width)
            return head.Classes;

        string[] indices =
        [
            .. Enumerable.Range(0, width).Select(i => i.ToString(CultureInfo.InvariantCulture)),
        ];
        return
            !head.Classes.Except(indices).Any()
            && (labels.Count > 0 || head.Classes.Contains(indices[^1]))
            ? indices
            : head.Classes;
    }

    /// <summary>Returns the labels in the dataset's spelling, where only the case differs.</summary>
    public static List<string> SpelledAs(IReadOnlyList<string> labels, IReadOnlyList<string> values)
    {
        var given = ByCase(labels);
        var present = ByCase(values);
        return
        [
            .. labels.Select(label =>
                given[label].Take(2).Count() == 1 && present[label].ToList() is [var only]
                    ? only
                    : label
            ),
        ];

        static ILookup<string, string> ByCase(IReadOnlyList<string> names) =>
            names.ToLookup(name => name, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Returns whether the first of two labels stands for a boolean column's true.</summary>
    public static bool IsFirstTrue(IReadOnlyList<string> labels, HeadPlan head) =>
        labels.Count > 0
        && ThresholdPlanner
            .PositiveWords.Append(CategoryText.Of(head.Source, true))
            .Contains(labels[0], StringComparer.OrdinalIgnoreCase);
}
