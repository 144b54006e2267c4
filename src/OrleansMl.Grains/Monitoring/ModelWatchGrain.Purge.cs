using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Grains.Monitoring;

internal sealed partial class ModelWatchGrain : IPurgeableGrain
{
    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        if (version is { } number)
            _open.Remove(number);
        else
        {
            _open.Clear();
            DeactivateOnIdle();
        }

        if (!_state.Exists)
            return;

        // Continuous training deletes its versions within days, but their incidents are the model's.
        var serving = await GrainFactory
            .GetGrain<IModelServingGrain>(Model)
            .GetAsync(cancellationToken);
        var keepsHistory = serving.Policy.Retraining is not null;

        if (version is null)
            await _state.ClearAsync();
        else
            await _state.CommitAsync(_state.Current.Without(version.Value, keepsHistory));

        await _catalog.PublishAsync(Row);
    }
}
