using Orleans.Storage;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Membership;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Reads a grain's state only after dead silos have been fenced, so that none of them can change or create it afterwards. It also
/// records the activation's claim on the state, which exposes a duplicate on a live silo.
/// </summary>
internal sealed class FencedGrainStorage(
    IVersionedGrainStorage storage,
    Lazy<DeadSiloFencing> fencing,
    Lazy<DuplicateActivations> duplicates,
    ClusterLinks links,
    IGrainContextAccessor contexts
) : IGrainStorage
{
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        AccessAsync(stateName, grainId, grainState, async () =>
        {
            await fencing.Value.EnsureAsync();
            await storage.ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);
        });

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        AccessAsync(stateName, grainId, grainState, () =>
            storage.WriteStateAsync(stateName, grainId, grainState, CancellationToken.None)
        );

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        AccessAsync(stateName, grainId, grainState, () =>
            storage.ClearStateAsync(stateName, grainId, grainState, CancellationToken.None)
        );

    private Task AccessAsync<T>(
        string stateName,
        GrainId grainId,
        IGrainState<T> grainState,
        Func<Task> access
    )
    {
        if (contexts.GrainContext is not { } grain || grain.GrainId != grainId)
            return links.UnlessSuspendedAsync(access);

        var claim = new StateClaim(
            () => grainState.ETag,
            token => storage.ReadETagAsync<T>(stateName, grainId, token)
        );
        return duplicates
            .Value.Track(grain, stateName, claim)
            .AccessAsync(() => links.UnlessSuspendedAsync(access));
    }
}
