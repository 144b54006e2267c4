using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>
/// Pauses a private job after a rollback of the database, because lost rounds may have spent budget that its ε does not include. It
/// reads the catalog once per activation, and again whenever the silo learns of a rollback.
/// </summary>
/// <param name="abortRound">Returns the state after the round in progress has failed for a reason.</param>
internal sealed class RollbackPause(
    IJobHost host,
    RoundServices services,
    Func<FederatedJobState, string, Task<FederatedJobState>> abortRound
)
{
    private bool _hasChecked;
    private DatabaseRollback? _checked;

    public async Task PauseIfNeededAsync(CancellationToken cancellationToken)
    {
        var known = services.Links?.Rollback;
        if (
            (_hasChecked && known == _checked)
            || host.State is not { Spec.Privacy: not null, EndedAt: null }
        )
            return;

        var rollback = await services.Catalog.FindRollbackAsync(cancellationToken);
        if (rollback?.To > (host.State.Rollback?.To ?? host.State.SubmittedAt))
        {
            // A round in progress may already have been released once.
            services.Work.Abandon(host.Job);
            var state = await abortRound(host.State, "The database was rolled back.");
            await host.CommitAsync(Pause(state, rollback!));
        }

        _hasChecked = true;
        _checked = known;
    }

    // A job that is still being prepared pauses before its first round.
    private static FederatedJobState Pause(FederatedJobState state, DatabaseRollback rollback)
    {
        var isPreparing = state.Phase is FederatedJobPhase.Preparing;
        return state with
        {
            Phase = isPreparing ? state.Phase : FederatedJobPhase.Paused,
            PauseRequested = isPreparing,
            Rollback = rollback,
            Error =
                $"{rollback.Description} Lost rounds may have spent privacy budget, so the job is paused. Resume it to accept that.",
        };
    }
}
