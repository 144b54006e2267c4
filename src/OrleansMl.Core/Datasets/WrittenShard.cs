using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>A stored shard that is ready to commit.</summary>
/// <param name="Schema">The columns, nullable where a value is missing.</param>
/// <param name="Statistics">Statistics of this shard only.</param>
public sealed record WrittenShard(
    IReadOnlyList<DatasetColumn> Schema,
    DatasetShard Shard,
    IReadOnlyList<SplitStatistics> Statistics
);
