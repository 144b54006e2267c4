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

    /// <summary>Stores a copy of a shard file that has all rows of a stored one, and differs little from it.</summary>
    Task<(ArtifactId Id, long Bytes)> StoreChangedAsync(
        FileStream shard,
        ArtifactId original,
        CancellationToken cancellationToken
    ) => StoreAsync(shard, cancellationToken);
}
