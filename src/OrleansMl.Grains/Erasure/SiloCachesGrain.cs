using Orleans.Placement;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Erasure;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Erasure;

/// <summary>Clears a silo's caches of data that was computed from rows.</summary>
[GrainType("silo-caches")]
[Immovable]
[OnNamedSilo]
internal sealed class SiloCachesGrain(WatchProfiles profiles, EmbeddingFolder embeddings)
    : Grain,
        ISiloCachesGrain
{
    public Task ClearAsync(CancellationToken cancellationToken)
    {
        profiles.Clear();
        return DedicatedThread.RunAsync(embeddings.Clear, cancellationToken);
    }
}
