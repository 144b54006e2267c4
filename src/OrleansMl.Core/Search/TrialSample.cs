using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Search;

/// <summary>The stored sample that a search's trials read instead of the dataset's shards.</summary>
public sealed record TrialSample(DatasetShard Shard, IReadOnlyList<long> RowsBySplit);
