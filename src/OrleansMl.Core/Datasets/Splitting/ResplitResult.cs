using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>A dataset version after its rows were split by time or group.</summary>
/// <param name="Splits">The policy with its new boundaries.</param>
/// <param name="ParentShards">All shards of the parent, some of them rewritten.</param>
/// <param name="AddedShards">The added shards, some of them rewritten.</param>
/// <param name="Statistics">The statistics of the whole version.</param>
/// <param name="Notes">Sentences for the user.</param>
public sealed record ResplitResult(
    SplitPolicy Splits,
    IReadOnlyList<DatasetShard> ParentShards,
    IReadOnlyList<DatasetShard> AddedShards,
    IReadOnlyList<SplitStatistics> Statistics,
    IReadOnlyList<string> Notes
);
