using Orleans.Placement;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Security;

namespace OrleansMl.Grains.Security;

/// <summary>Receives the API keys pushed to one silo.</summary>
[GrainType("key-ring-replica")]
[Immovable]
[OnNamedSilo]
internal sealed class KeyRingReplicaGrain(KeyRing ring, TimeProvider time)
    : Grain,
        IKeyRingReplicaGrain
{
    public Task ApplyAsync(ApiKeyRing keys, CancellationToken cancellationToken)
    {
        ring.Apply(keys, time.GetTimestamp());
        return Task.CompletedTask;
    }
}
