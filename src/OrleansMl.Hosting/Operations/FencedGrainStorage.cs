using Orleans.Storage;
using OrleansMl.Services.Membership;

namespace OrleansMl.Hosting.Operations;

/// <summary>Reads a grain's state only after dead silos have been fenced, so that none of them can change or create it afterwards.</summary>
internal sealed class FencedGrainStorage(IGrainStorage storage, Lazy<DeadSiloFencing> fencing)
    : IGrainStorage
{
    public async Task ReadStateAsync<T>(
        string stateName,
        GrainId grainId,
        IGrainState<T> grainState
    )
    {
        await fencing.Value.EnsureAsync();
        await storage.ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);
    }

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        storage.WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        storage.ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);
}
