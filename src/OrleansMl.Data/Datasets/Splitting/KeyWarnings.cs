using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>Warns of a split key that has too few values to identify rows.</summary>
internal static class KeyWarnings
{
    /// <summary>With fewer values, chance can leave a split empty.</summary>
    private const int MinValues = 50;

    public static IEnumerable<string> Of(
        SplitPolicy policy,
        IReadOnlyList<SplitStatistics> statistics
    )
    {
        var splits = statistics
            .SelectMany(split => split.Columns)
            .Where(column => column.Column == policy.Key)
            .ToList();
        var values = splits.Sum(split => split.Values.Count);
        if (values is > 0 and < MinValues && splits.Sum(split => split.Count) > 2 * values)
            yield return FormattableString.Invariant(
                $"warning: the split key '{policy.Key}' has few distinct values ({values}), so the splits can be far from their fractions, or empty. Use a column that identifies each row."
            );
    }
}
