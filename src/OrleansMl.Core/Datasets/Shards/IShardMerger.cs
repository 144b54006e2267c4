using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>Merges the small shards that appends leave. Implemented by OrleansMl.Data.</summary>
public interface IShardMerger
{
    /// <summary>Returns shards with the same rows, order, splits and runs; null if none were merged.</summary>
    /// <param name="version">A version's shards, with the columns, the split policy and the statistics of the version that inherits them.</param>
    Task<IReadOnlyList<DatasetShard>?> MergeAsync(
        DatasetManifest version,
        CancellationToken cancellationToken
    );
}
