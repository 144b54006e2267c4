using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Federated.Evaluations;

namespace OrleansMl.Federated.Jobs;

// The transitions that open, seal and end rounds, and the one that ends the job.
internal sealed partial class RoundStateMachine
{
    /// <summary>Persists the state between two rounds and, if possible, opens the next round in the same write.</summary>
    private async Task StartNextRoundAsync(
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
                BudgetRounds = await RoundAccounting.CountAffordableAsync(next, cancellationToken),
            };

        if (!await RoundAccounting.CanAffordNextAsync(next, cancellationToken))
        {
            // If a failed round used the rest of the budget, the last weights have no version yet. A failed job registers them.
            await EndAsync(
                next,
                next is { Succeeded: > 0, Unversioned: false }
                    ? FederatedJobPhase.Succeeded
                    : FederatedJobPhase.Failed,
                RoundDecisions.BudgetSpent(next.Spec!)
            );
            return;
        }

        // Cleanup charges a round to its devices, and may only run once that round is persisted. With per-device
        // budgets, the next round therefore opens in a second write, which TransitionAsync starts immediately.
        var hasDeviceBudget = next.Spec!.Privacy is { DeviceEpsilon: > 0 };
        var mustPersistFirst =
            hasDeviceBudget && next.LastRound?.Round != _host.State.LastRound?.Round;

        if (next.PauseRequested)
            next = next with { Phase = FederatedJobPhase.Paused, PauseRequested = false };
        else if (!mustPersistFirst && (next.OpenAt is not { } opening || Now >= opening))
        {
            try
            {
                if (hasDeviceBudget)
                    await _cleanup.CompleteAsync();
                next = await _comparison.TryRefreshAsync(next, cancellationToken) is { } refreshed
                    ? await _opener.OpenAsync(refreshed, cancellationToken)
                    : ComparisonRefresh.Wait(next, Now);
            }
            catch (Exception error)
            {
                // A failure to sample the next cohort must not prevent the finished round from being persisted.
                _logger.LogOpenFailed(error, _host.Job);
                next = next with { OpenAt = Now + StepAttempts.RetryInterval };
            }
        }

        if (next.IsIn(RoundPhase.Open))
            _collector.Reset();
        await TransitionAsync(next, cancellationToken);
    }

    /// <summary>Returns the state after the round in progress, if any, has failed through no fault of its devices.</summary>
    private async Task<FederatedJobState> AbortRoundAsync(FederatedJobState state, string reason)
    {
        _collector.WithdrawOffer();
        await _cleanup.CompleteAsync();
        return state.IsBetweenRounds()
            ? state
            : await RoundAccounting.FailAsync(
                state,
                _collector.RecordRound(state, RoundPhase.Failed, reason),
                counts: false
            );
    }

    private async Task SealAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        if (!state.IsBuffered())
            _collector.WithdrawOffer();
        await TransitionAsync(
            state with
            {
                RoundPhase = RoundPhase.Sealing,
                SealedAt = Now,
            },
            cancellationToken
        );
    }

    private async Task SucceedAsync(
        FederatedJobState state,
        CombinedRound result,
        IReadOnlyList<ModelVersionId> versions,
        string? end,
        CancellationToken cancellationToken
    )
    {
        await _cleanup.CompleteAsync();

        if (state.Spec!.Privacy is not null && result.Privacy is null)
            result = result with
            {
                Privacy = await RoundAccounting.SpendAsync(state, cancellationToken),
            };

        var record = _collector.RecordRound(state, RoundPhase.Done, null) with
        {
            Result = result,
            Version = versions.Count > 0 ? versions[0] : null,
            Versions = versions.Count > 1 ? versions : [],
        };
        var next = RoundDecisions.Succeed(state, record, _services.Options.KeepBases);
        next = next with { Trend = (state.Trend ?? new()).Add(record, state.Spec, next.Succeeded) };

        if (RoundDecisions.TracksContributors(state))
            next = RoundDecisions.AddContributors(
                next,
                await _collector.FindDevicesAsync(state.Round!, cancellationToken)
            );

        if (result.Statistics is not null)
            await TransitionAsync(
                next with
                {
                    Phase = FederatedJobPhase.Preparing,
                },
                cancellationToken
            );
        else if (end is null)
            await StartNextRoundAsync(next, cancellationToken);
        else
            await EndAsync(next, FederatedJobPhase.Succeeded, end.Length == 0 ? null : end);
    }

    /// <summary>Ends a sealed round that has too few updates.</summary>
    private Task FailSealedAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        var plan = state.Round!;
        var updates = MissedQuorum.CountDevices(state, RoundSteps.Update);
        var selected = Progress.DeviceReports.Steps(_offers.Selected, updates, state.Leaves)[
            RoundSteps.Task
        ];
        var error =
            (
                state.Leaves.Select(result => result.Failure).OfType<string>().FirstOrDefault()
                ?? $"only {updates} of the {plan.Quorum} required updates were received within {(state.SealedAt - plan.OpenedAt)?.TotalSeconds:0.#} s."
            ) + MissedQuorum.Explain(state, Progress.DeviceReports, selected, updates);
        var counts = RoundDecisions.GetNextRoundSpec(state).Stop.FailWithoutDevices;
        if (!counts)
            Progress.MissedQuorumMessage =
                $"{MissedQuorum.Introduce(state, Progress.DeviceReports)} too few devices took part in round {plan.Round}: {error}";

        return FailRoundAsync(state, error, counts, cancellationToken);
    }

    private async Task FailRoundAsync(
        FederatedJobState state,
        string error,
        bool counts,
        CancellationToken cancellationToken
    )
    {
        await _cleanup.CompleteAsync();
        _logger.LogRoundFailed(_host.Job, state.Round!.Round, error);

        var next = await RoundAccounting.FailAsync(
            state,
            _collector.RecordRound(state, RoundPhase.Failed, error),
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
    private async Task FailJobAsync(FederatedJobState state, string failure)
    {
        await _cleanup.CompleteAsync();
        await EndAsync(
            await RoundAccounting.FailAsync(
                state,
                _collector.RecordRound(state, RoundPhase.Failed, failure)
            ),
            FederatedJobPhase.Failed,
            failure
        );
    }

    private Task EndAsync(FederatedJobState state, FederatedJobPhase phase, string? error) =>
        TransitionAsync(JobStateMachine.End(state, phase, error, Now), CancellationToken.None);
}
