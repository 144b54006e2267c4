using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>The rows of a new dataset version, to be split by time or group.</summary>
/// <param name="Dataset">The dataset's name.</param>
/// <param name="Schema">The columns of the new version.</param>
/// <param name="Policy">A policy for which <see cref="SplitColumns.DecideSplits"/> holds. Its boundaries only move forward.</param>
/// <param name="Parent">The version that is appended to; null if <paramref name="Added"/> holds all rows.</param>
/// <param name="Added">The other shards. The splits stored in them decide nothing.</param>
public sealed record ResplitRequest(
    string Dataset,
    IReadOnlyList<DatasetColumn> Schema,
    SplitPolicy Policy,
    DatasetManifest? Parent,
    IReadOnlyList<DatasetShard> Added
)
{
    /// <summary>The statistics of all rows in their stored splits, if they are known. They are kept if no row changes its split.</summary>
    public IReadOnlyList<SplitStatistics>? Statistics { get; init; }
}
