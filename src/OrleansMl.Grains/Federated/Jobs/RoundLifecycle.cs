using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Services.Federated;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>Persists the transitions that open, seal and end rounds, and the one that ends the job.</summary>
internal sealed class RoundLifecycle(
    IJobHost host,
    RoundOpener opener,
    RoundCollector collector,
    BackgroundCleanup cleanup,
    StepAttempts attempts,
    FederatedOptions options,
    TimeProvider time,
    ILogger logger
)
{
    private DateTimeOffset Now => time.GetUtcNow();

    /// <summary>Persists a new phase and immediately runs its first step.</summary>
    public async Task TransitionAsync(FederatedJobState next, CancellationToken cancellationToken)
    {
        await host.CommitAsync(next);
        attempts.Reset();
        await host.AdvanceAsync(cancellationToken);
    }

    /// <summary>Persists the state between two rounds and, if possible, opens the next round in the same write.</summary>
    public async Task StartNextRoundAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        var next = state with { Spec = RoundDecisions.GetNextRoundSpec(state), NextSpec = null };
        if (
            next.Spec!.Privacy is not null
            && (next.BudgetRounds is null || state.NextSpec is not null)
        )
            next = next with
            {
                BudgetRounds = await RoundAccounting.CountAffordableAsync(
                    next,
                    population: 0,
                    cancellationToken
                ),
            };

        if (next.Succeeded >= next.BudgetRounds)
        {
            // If a failed round used the rest of the budget, the last weights have no version yet. A failed job registers them.
            await EndAsync(
                next,
                next is { Succeeded: > 0, Unversioned: false }
                    ? FederatedJobPhase.Succeeded
                    : FederatedJobPhase.Failed,
                RoundDecisions.BudgetSpent(next.Spec)
            );
            return;
        }

        // Cleanup charges a round to its devices, and may only run once that round is persisted. With per-device
        // budgets, the next round therefore opens in a second write, which TransitionAsync starts immediately.
        var hasDeviceBudget = next.Spec!.Privacy is { DeviceEpsilon: > 0 };
        var mustPersistFirst =
            hasDeviceBudget && next.LastRound?.Round != host.State.LastRound?.Round;

        if (next.PauseRequested)
            next = next with { Phase = FederatedJobPhase.Paused, PauseRequested = false };
        else if (!mustPersistFirst && (next.OpenAt is not { } opening || Now >= opening))
        {
            try
            {
                if (hasDeviceBudget)
                    await cleanup.CompleteAsync();
                next = await opener.OpenAsync(next, cancellationToken);
            }
            catch (Exception error)
            {
                // A failure to sample the next cohort must not prevent the finished round from being persisted.
                logger.LogOpenFailed(error, host.Job);
                next = next with { OpenAt = Now + StepAttempts.RetryInterval };
            }
        }

        if (next.IsIn(RoundPhase.Open))
            collector.Reset();
        await TransitionAsync(next, cancellationToken);
    }

    public async Task SealAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        if (!state.IsBuffered())
            collector.WithdrawOffer();
        await TransitionAsync(
            state with
            {
                RoundPhase = RoundPhase.Sealing,
                SealedAt = Now,
            },
            cancellationToken
        );
    }

    public async Task SucceedAsync(
        FederatedJobState state,
        CombinedRound result,
        IReadOnlyList<ModelVersionId> versions,
        string? end,
        CancellationToken cancellationToken
    )
    {
        await cleanup.CompleteAsync();

        if (state.Spec!.Privacy is not null && result.Privacy is null)
            result = result with
            {
                Privacy = await RoundAccounting.SpendAsync(state, cancellationToken),
            };

        var record = collector.RecordRound(state, RoundPhase.Done, null) with
        {
            Result = result,
            Version = versions.Count > 0 ? versions[0] : null,
            Versions = versions.Count > 1 ? versions : [],
        };
        var next = RoundDecisions.Succeed(state, record, options.KeepBases);

        if (
            RoundDecisions.GetNextRoundSpec(state).Cohort is
            { Selection: CohortSelection.Arrival, SitOutRounds: > 0 and var rounds }
        )
            next = next with
            {
                Earlier =
                [
                    .. state
                        .Earlier.Prepend(
                            await collector.FindDevicesAsync(state.Round!, cancellationToken)
                        )
                        .Take(rounds),
                ],
            };

        if (end is null)
            await StartNextRoundAsync(next, cancellationToken);
        else
            await EndAsync(next, FederatedJobPhase.Succeeded, end.Length == 0 ? null : end);
    }

    public async Task FailRoundAsync(
        FederatedJobState state,
        string error,
        bool counts,
        CancellationToken cancellationToken
    )
    {
        await cleanup.CompleteAsync();
        logger.LogRoundFailed(host.Job, state.Round!.Round, error);

        var next = await RoundAccounting.FailAsync(
            state,
            collector.RecordRound(state, RoundPhase.Failed, error),
            counts
        );
        if (counts && next.FailedRounds >= RoundDecisions.GetNextRoundSpec(state).Stop.FailedRounds)
            await EndAsync(
                next,
                FederatedJobPhase.Failed,
                $"{next.FailedRounds} consecutive rounds failed. Last error: {error}"
            );
        else
            await StartNextRoundAsync(next, cancellationToken);
    }

    /// <summary>Fails the current round and, with it, the job.</summary>
    public async Task FailJobAsync(FederatedJobState state, string failure)
    {
        await cleanup.CompleteAsync();
        await EndAsync(
            await RoundAccounting.FailAsync(
                state,
                collector.RecordRound(state, RoundPhase.Failed, failure)
            ),
            FederatedJobPhase.Failed,
            failure
        );
    }

    public async Task CancelAsync(FederatedJobState state)
    {
        collector.WithdrawOffer();
        await cleanup.CompleteAsync();

        var cancelled = state.IsBetweenRounds()
            ? state
            : await RoundAccounting.FailAsync(
                state,
                collector.RecordRound(state, RoundPhase.Failed, "The job was cancelled.")
            );
        await EndAsync(cancelled, FederatedJobPhase.Cancelled, null);
    }

    public Task EndAsync(FederatedJobState state, FederatedJobPhase phase, string? error) =>
        TransitionAsync(JobStateMachine.End(state, phase, error, Now), CancellationToken.None);
}
