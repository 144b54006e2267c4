using OrleansMl.Updates.Tasks;

namespace OrleansMl.Core.Datasets.Arrays;

/// <summary>Collects the entity types of a column of spans, whose values are too varied to be counted.</summary>
internal static class SpanLabels
{
    /// <summary>The most types of a model. Statistics keep one more, which shows that there are too many.</summary>
    public const int Max = 1_000;

    /// <summary>Adds the labels of a value that holds spans.</summary>
    public static IReadOnlyList<string>? Add(IReadOnlyList<string>? known, string value) =>
        SpanText.Parse(value) is { } spans
        && spans.Any(span => known?.Contains(span.Label, StringComparer.Ordinal) != true)
            ? Merge([known, [.. spans.Select(span => span.Label)]])
            : known;

    /// <summary>Returns the sorted union of some lists; null if it is empty.</summary>
    public static IReadOnlyList<string>? Merge(IEnumerable<IReadOnlyList<string>?> lists) =>
        lists
            .SelectMany(list => list ?? [])
            .Distinct(StringComparer.Ordinal)
            .Order(StringComparer.Ordinal)
            .Take(Max + 1)
            .ToList()
            is [_, ..] labels
            ? labels
            : null;
}
