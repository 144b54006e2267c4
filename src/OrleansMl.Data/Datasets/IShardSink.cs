using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Data.Datasets;

/// <summary>Takes the finished shards of an import.</summary>
internal interface IShardSink
{
    /// <summary>Stores a copy of a shard file, and returns its ID and size.</summary>
    Task<(ArtifactId Id, long Bytes)> StoreAsync(
        FileStream shard,
        CancellationToken cancellationToken
    );
}
