using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Parts;

/// <summary>
/// Combines the statistics of many row sets. Each combination thins the quantiles, so sets are combined in a balanced tree, which
/// thins each of them only a logarithmic number of times.
/// </summary>
public sealed class StatisticsSum(StatisticsLimits limits)
{
    private readonly Stack<(int Sets, IReadOnlyList<SplitStatistics> Statistics)> _sums = [];

    public void Add(IReadOnlyList<SplitStatistics> statistics)
    {
        var sets = 1;
        while (_sums.TryPeek(out var earlier) && earlier.Sets == sets)
        {
            statistics = DatasetStatistics.Combine(_sums.Pop().Statistics, statistics, limits);
            sets += earlier.Sets;
        }
        _sums.Push((sets, statistics));
    }

    public IReadOnlyList<SplitStatistics> ToStatistics() =>
        _sums.Aggregate((IReadOnlyList<SplitStatistics>)[], (later, earlier) =>
            DatasetStatistics.Combine(earlier.Statistics, later, limits)
        );

    /// <summary>Marks the columns in which a value is missing as nullable, and no others.</summary>
    public static DatasetColumn[] MarkNullable(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<SplitStatistics> statistics
    ) =>
        [
            .. schema.Select(
                (column, i) =>
                    column with
                    {
                        Nullable = statistics.Any(split => split.Columns[i].Missing > 0),
                    }
            ),
        ];
}
