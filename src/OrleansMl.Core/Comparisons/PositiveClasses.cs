using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Comparisons;

/// <summary>Determines the class that precision, recall, F1, PR AUC and fairness gaps refer to, by the rule that training uses.</summary>
public static class PositiveClasses
{
    /// <summary>Returns the positive class that was set when a version was trained or imported; null if there is none.</summary>
    public static string? FindRecorded(ModelVersionSnapshot version, string output)
    {
        ArgumentNullException.ThrowIfNull(version);
        var signature = version.Signature;
        return TrainedOutputs.Find(version, output)?.PositiveClass
            ?? signature.PositiveClass
            ?? signature
                .Outputs.FirstOrDefault(each => each.Name == output)
                ?.Threshold?.PositiveClass;
    }

    /// <summary>Returns the index of the class of two whose name marks it as positive; null if neither name does.</summary>
    public static int? FindByName(IReadOnlyList<string> classes)
    {
        ArgumentNullException.ThrowIfNull(classes);
        var first = BooleanText.Read(classes[0]);
        var second = BooleanText.Read(classes[1]);
        if (first is { } isFirst && second == !isFirst)
            return isFirst ? 0 : 1;

        return IsPositive(classes[0]) == IsPositive(classes[1]) ? null
            : IsPositive(classes[0]) ? 0
            : 1;

        static bool IsPositive(string label) =>
            label is "1.0"
            || ThresholdPlanner.PositiveWords.Contains(label, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Returns the index of the positive class of two: by its name, or else the rarer one, or else the last in ordinal order.</summary>
    /// <param name="classes">The two classes.</param>
    /// <param name="counts">The number of rows of each.</param>
    public static int Choose(IReadOnlyList<string> classes, IReadOnlyList<long> counts)
    {
        ArgumentNullException.ThrowIfNull(counts);
        if (FindByName(classes) is { } named)
            return named;
        if (counts[0] != counts[1])
            return counts[0] < counts[1] ? 0 : 1;
        return string.CompareOrdinal(classes[0], classes[1]) > 0 ? 0 : 1;
    }

    /// <summary>Records the positive class that the importer of a model has named.</summary>
    /// <exception cref="InvalidInputException">The model does not have two classes, or not this one.</exception>
    public static ModelSignature Record(ModelSignature signature, string label)
    {
        ArgumentNullException.ThrowIfNull(signature);
        var classes = signature.ClassLabels;
        if (classes.Count != 2)
            throw new InvalidInputException(
                $"positive class: expected a model with two classes, but this one declares {classes.Count:N0}.{(classes.Count == 0 ? " Pass the class names with --labels." : "")}"
            );

        return signature with
        {
            PositiveClass = Match(classes, signature, label)
                ?? throw new InvalidInputException(
                    $"positive class: '{label}' is not a class of the model{NearestName.Hint(label, classes)}"
                ),
        };
    }

    /// <summary>Counts the rows of each class in all splits of a dataset, so that every split and slice has the same positive class.</summary>
    internal static long[] Count(
        IReadOnlyList<string> classes,
        ModelSignature signature,
        DatasetManifest dataset,
        string column
    )
    {
        var counts = dataset
            .Statistics.SelectMany(split => split.Columns)
            .Where(statistics => statistics.Column == column)
            .SelectMany(statistics => statistics.Values)
            .ToLookup(value => Match(classes, signature, value.Value), value => value.Count);
        return [.. classes.Select(label => counts[label].Sum())];
    }

    private static string? Match(
        IReadOnlyList<string> classes,
        ModelSignature signature,
        string label
    ) => classes.Contains(label) ? label : ClassSpelling.Find(classes, signature.LabelOf(label));
}
