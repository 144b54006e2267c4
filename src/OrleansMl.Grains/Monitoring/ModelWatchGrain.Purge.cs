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
        var state = _state.Current;
        if (version is null)
            await _state.ClearAsync();
        else
            await _state.CommitAsync(
                state with
                {
                    Open = [.. state.Open.Where(report => report.Version != version)],
                    Versions = [.. state.Versions.Where(each => each.Version != version)],
                    Alerts =
                    [
                        .. state.Alerts.Where(alert =>
                            alert.Version != version
                            || (
                                keepsHistory
                                && alert
                                    is { ClearedAt: not null }
                                        or { Kind: AlertKinds.Retraining }
                            )
                        ),
                    ],
                }
            );
        await _catalog.PublishAsync(Row);
    }
}
