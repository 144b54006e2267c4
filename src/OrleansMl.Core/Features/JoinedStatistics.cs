using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Features;

/// <summary>The statistics of a training set, which has the rows and splits of its source.</summary>
public static class JoinedStatistics
{
    /// <summary>Adds the statistics of the features to those of the source, within the limits for all columns together.</summary>
    public static IReadOnlyList<SplitStatistics> Of(
        IReadOnlyList<SplitStatistics> source,
        IReadOnlyList<SplitStatistics> features,
        StatisticsLimits limits
    ) => ValueCounts.TrimAll([.. source.Select(split => Join(split, features, limits))], limits);

    private static SplitStatistics Join(
        SplitStatistics source,
        IReadOnlyList<SplitStatistics> features,
        StatisticsLimits limits
    )
    {
        var added = features.FirstOrDefault(split => split.Split == source.Split)?.Columns ?? [];
        var index = DatasetSplits.Names.ToList().IndexOf(source.Split);
        var points = limits.QuantilesOf(source.Columns.Count + added.Count, index);
        return source with
        {
            Columns =
            [
                .. source
                    .Columns.Concat(added)
                    .Select(column =>
                        column with
                        {
                            Quantiles = QuantilePoints.Thin(column.Quantiles, points),
                        }
                    ),
            ],
        };
    }
}
