using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Data.Datasets;

/// <summary>Puts shards into the artifact store.</summary>
internal sealed class StoredShardSink(IArtifactStore store) : IShardSink
{
    public async Task<(ArtifactId Id, long Bytes)> StoreAsync(
        FileStream shard,
        CancellationToken cancellationToken
    )
    {
        var stored = await store.PutAsync(shard, cancellationToken);
        return (stored.Id, stored.Bytes);
    }

    public async Task<(ArtifactId Id, long Bytes)> StoreChangedAsync(
        FileStream shard,
        ArtifactId original,
        CancellationToken cancellationToken
    )
    {
        var stored = await store.PutChangedAsync(shard, original, cancellationToken);
        return (stored.Id, stored.Bytes);
    }
}
