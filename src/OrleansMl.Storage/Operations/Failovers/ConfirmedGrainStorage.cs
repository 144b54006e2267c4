using Orleans.Storage;

namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>Puts each call of Orleans' provider under a <see cref="CommitWatch"/>. A read is a commit too, because it increments the ETag.</summary>
internal sealed class ConfirmedGrainStorage(IGrainStorage provider, CommitLedger ledger)
    : IGrainStorage
{
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ConfirmAsync(grainState, () =>
            provider.ReadStateAsync(stateName, grainId, grainState, CancellationToken.None)
        );

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ConfirmAsync(grainState, () =>
            provider.WriteStateAsync(stateName, grainId, grainState, CancellationToken.None)
        );

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ConfirmAsync(grainState, () =>
            provider.ClearStateAsync(stateName, grainId, grainState, CancellationToken.None)
        );

    private async Task ConfirmAsync<T>(IGrainState<T> grainState, Func<Task> call)
    {
        var state = grainState.State;
        var etag = grainState.ETag;
        var exists = grainState.RecordExists;
        try
        {
            await CommitWatch.RunAsync(ledger, call);
        }
        catch (Exception)
        {
            // The provider takes an unconfirmed commit for a success.
            grainState.State = state;
            grainState.ETag = etag;
            grainState.RecordExists = exists;
            throw;
        }
    }
}
