using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Jobs;

internal sealed partial class FederatedJobGrain
{
    // Delay before an unacknowledged step is retried, or an undersized cohort is sampled again.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CatalogInterval = TimeSpan.FromSeconds(1);
    private DateTimeOffset _catalogPublishedAt;
    private DateTimeOffset? _lastAttemptAt;
    private int _workFailures;
    private (int Round, bool Ended) _cleanedUp;
    private Task _cleanupTask = Task.CompletedTask;

    /// <summary>Runs the step that the state requires. Failures are retried by the next tick or activation.</summary>
    private async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunPendingStepAsync(cancellationToken);
            if (_catalogStale && Now - _catalogPublishedAt >= CatalogInterval)
            {
                _catalogStale = false;
                _catalogPublishedAt = Now;
                // Publishing also waits for the database, so an outage here extends the open round too.
                if (IsIn(_state.Current, RoundPhase.Open))
                    await CallDatabaseAsync(
                        _state.Current,
                        () => _catalog.PublishAsync(BuildCatalogRow)
                    );
                else
                    await _catalog.PublishAsync(BuildCatalogRow);
            }
        }
        catch (Exception error)
        {
            LogAdvanceFailed(_logger, error, Job, _state.Current.Phase, _state.Current.RoundPhase);
        }

        if (_state.Current.Phase is not FederatedJobPhase.Running && _offers.IsOpen)
            _offers.Publish(null);
        _offers.Repeat();
        BeginCleanup();

        if (!HasPendingSteps(_state.Current) && _offers.IsWithdrawn && IsCleanedUp)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    private static bool HasPendingSteps(FederatedJobState state) =>
        state
            is { Phase: FederatedJobPhase.Preparing or FederatedJobPhase.Running }
                or { CancelRequested: true, EndedAt: null }
        || RoundDecisions.HasUnregisteredWeights(state);

    private async Task RunPendingStepAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.CancelRequested && !RoundTransitions.IsEnded(state.Phase))
            await EndCancelledAsync(cancellationToken);
        else if (state.Phase is FederatedJobPhase.Preparing && state.Spec is not null)
        {
            if (TryBeginAttempt() && await FindStartAsync(state, cancellationToken) is { } spec)
                _work.Prepare(
                    new PreparationSpec
                    {
                        Job = Job,
                        Spec = spec,
                        Previous = state.Start,
                    }
                );
        }
        else if (RoundDecisions.HasUnregisteredWeights(state))
        {
            if (TryBeginAttempt())
                _work.Combine(CreateCombineRequest(state) with { Made = state.Newest });
        }
        else if (state.Phase is FederatedJobPhase.Running)
            await AdvanceRoundAsync(state, cancellationToken);
    }

    private async Task AdvanceRoundAsync(
        FederatedJobState state,
        CancellationToken cancellationToken
    )
    {
        if (state.Round is null || RoundTransitions.IsOver(state.RoundPhase))
        {
            if (state.OpenAt is not { } opening || Now >= opening)
                await StartNextRoundAsync(state, cancellationToken);
            return;
        }

        if (state.RoundPhase is RoundPhase.Open)
        {
            await AdvanceOpenRoundAsync(state, cancellationToken);
            return;
        }

        if (!TryBeginAttempt())
            return;

        if (state.RoundPhase is RoundPhase.Sealing)
            SealLeaves(state.Round);
        else if (state.RoundPhase is RoundPhase.Combining)
            _work.Combine(CreateCombineRequest(state));
        else
            await RegisterAsync(state, cancellationToken);
    }

    /// <summary>Persists a new phase and immediately runs its first step.</summary>
    private async Task TransitionAsync(FederatedJobState next, CancellationToken cancellationToken)
    {
        await CommitAsync(next);
        _lastAttemptAt = null;
        _workFailures = 0;
        _blockedReason = null;
        await AdvanceAsync(cancellationToken);
    }

    /// <summary>Records an attempt at the current step, unless the previous attempt is too recent.</summary>
    private bool TryBeginAttempt()
    {
        if (_lastAttemptAt is { } acted && Now - acted < RetryInterval)
            return false;
        _lastAttemptAt = Now;
        return true;
    }

    private static CombineRound CreateCombineRequest(FederatedJobState state) =>
        new()
        {
            Round = state.Round!,
            Spec = state.Spec!,
            Leaves = state.Leaves,
            ServerState = state.ServerState,
            Start = state.Start!.Start,
            Template = state.Start.Template(),
            Statistics = state.Start.Statistics,
            Register =
                RoundDecisions.MayRegister(state) || RoundDecisions.HasUnregisteredWeights(state),
            Evaluate =
                RoundDecisions.MustEvaluate(state) && !RoundDecisions.HasUnregisteredWeights(state),
            Population = state.Population,
            Privacy = state.Privacy,
        };

    private async Task RegisterAsync(FederatedJobState state, CancellationToken cancellationToken)
    {
        var result = state.Result!;
        IReadOnlyList<ModelVersionId> versions;
        try
        {
            versions = await RoundVersions.RegisterAsync(GrainFactory, state, cancellationToken);
        }
        catch (Exception error)
            when (error is Contracts.InvalidInputException or Contracts.ConflictException)
        {
            var failure = $"the round's model was rejected: {error.Message}";
            await EnsureCleanedUpAsync();
            await EndAsync(
                await FailAsync(state, RecordRound(state, RoundPhase.Failed, failure)),
                FederatedJobPhase.Failed,
                failure
            );
            return;
        }

        await SucceedAsync(state, result, versions, state.Last, cancellationToken);
    }

    /// <summary>
    /// Registers the last weights of a failed or cancelled job. Promotion is skipped, because the job did not meet its
    /// stopping condition.
    /// </summary>
    private async Task RegisterFinalWeightsAsync(
        FederatedJobState state,
        CombinedRound result,
        CancellationToken cancellationToken
    )
    {
        await _references.AddAsync(Owner, RoundDecisions.Made(result), cancellationToken);

        IReadOnlyList<ModelVersionId> versions;
        try
        {
            versions = await RoundVersions.RegisterAsync(
                GrainFactory,
                state with
                {
                    Result = result,
                    Spec = state.Spec! with { Promotion = null },
                },
                cancellationToken
            );
        }
        catch (Exception error)
            when (error is Contracts.InvalidInputException or Contracts.ConflictException)
        {
            await AbandonFinalWeightsAsync(state, error.Message);
            return;
        }

        await _references.RemoveAsync(
            Owner,
            [
                .. RoundDecisions
                    .Made(result)
                    .Except(state.Bases)
                    .Except(state.Start!.PackageFiles())
                    .Where(id => id != state.ServerState),
            ],
            CancellationToken.None
        );
        await CommitAsync(state with { Unversioned = false, Version = versions[0] });
    }

    private Task AbandonFinalWeightsAsync(FederatedJobState state, string error) =>
        CommitAsync(
            state with
            {
                Unversioned = false,
                Error =
                    $"{state.Error} The job's last weights could not be registered as a model version: {error}".TrimStart(),
            }
        );

    private async Task SucceedAsync(
        FederatedJobState state,
        CombinedRound result,
        IReadOnlyList<ModelVersionId> versions,
        string? end,
        CancellationToken cancellationToken
    )
    {
        await EnsureCleanedUpAsync();

        if (state.Spec!.Privacy is not null && result.Privacy is null)
            result = result with
            {
                Privacy = await DedicatedThread.RunAsync(
                    () => FederatedPlanner.Spend(state.Spec, state.Privacy, 1, state.Population),
                    cancellationToken
                ),
            };

        var record = RecordRound(state, RoundPhase.Done, null) with
        {
            Result = result,
            Version = versions.Count > 0 ? versions[0] : null,
            Versions = versions.Count > 1 ? versions : [],
        };
        var next = RoundDecisions.Succeed(state, record, _options.KeepBases);

        if (
            RoundDecisions.Coming(state).Cohort is
            { Selection: CohortSelection.Arrival, SitOutRounds: > 0 and var rounds }
        )
            next = next with
            {
                Earlier =
                [
                    .. state
                        .Earlier.Prepend(await FindDevicesAsync(state.Round!, cancellationToken))
                        .Take(rounds),
                ],
            };

        if (end is null)
            await StartNextRoundAsync(next, cancellationToken);
        else
            await EndAsync(next, FederatedJobPhase.Succeeded, end.Length == 0 ? null : end);
    }

    private async Task FailRoundAsync(
        FederatedJobState state,
        string error,
        bool counts,
        CancellationToken cancellationToken
    )
    {
        await EnsureCleanedUpAsync();
        LogRoundFailed(_logger, Job, state.Round!.Round, error);

        var next = await FailAsync(state, RecordRound(state, RoundPhase.Failed, error), counts);
        if (counts && next.FailedRounds >= RoundDecisions.Coming(state).Stop.FailedRounds)
            await EndAsync(
                next,
                FederatedJobPhase.Failed,
                $"{next.FailedRounds} consecutive rounds failed. Last error: {error}"
            );
        else
            await StartNextRoundAsync(next, cancellationToken);
    }

    /// <summary>Returns the state after a failed round, including what the round cost of the privacy budget.</summary>
    private static async Task<FederatedJobState> FailAsync(
        FederatedJobState state,
        RoundRecord record,
        bool counts = true
    )
    {
        var next = RoundDecisions.Fail(state, record, counts);
        // An amplified round is charged before its outcome is known: see QuorumSampling.
        if (
            !RoundDecisions.MayHaveRevealedUpdates(state)
            && !FederatedPlanner.IsAmplified(state.Spec!)
        )
            return next;

        var spent = await DedicatedThread.RunAsync(
            () => FederatedPlanner.Spend(state.Spec!, state.Privacy, 1, state.Population),
            CancellationToken.None
        );
        return next with { Privacy = spent, BudgetRounds = null };
    }

    private RoundRecord RecordRound(FederatedJobState state, RoundPhase phase, string? error)
    {
        var plan = state.Round!;
        var accepted = state.Leaves.Count > 0 ? state.Leaves.Sum(leaf => leaf.Updates) : Accepted;

        FederatedTelemetry.Rounds.Add(1, GrainTelemetry.Tag("outcome", phase));
        FederatedTelemetry.Updates.Add(accepted);
        FederatedTelemetry.RoundSeconds.Record((Now - plan.OpenedAt).TotalSeconds);

        var steps = _deviceReports.Steps(_offers.Selected, accepted, state.Leaves);
        return new RoundRecord
        {
            Round = plan.Round,
            Phase = phase,
            Selected = steps[RoundSteps.Task],
            Accepted = accepted,
            Refused = _deviceReports.Refused,
            Declined = _deviceReports.Declined,
            Steps = steps,
            BytesDown = _deviceReports.BytesDown,
            BytesUp = _deviceReports.BytesUp,
            OpenedAt = plan.OpenedAt,
            SealedAt = state.SealedAt ?? Now,
            EndedAt = Now,
            Error = error,
        };
    }

    /// <summary>
    /// Ends the job and keeps its latest weights for further training. A failed or cancelled job also keeps the
    /// strategy's state, so that it can resume.
    /// </summary>
    private async Task EndAsync(FederatedJobState state, FederatedJobPhase phase, string? error)
    {
        var kept = state.Bases.TakeLast(1).ToArray();
        var server = phase is FederatedJobPhase.Succeeded ? null : state.ServerState;
        await TransitionAsync(
            state with
            {
                Phase = phase,
                Bases = kept,
                ServerState = server,
                Dropped =
                [
                    .. state
                        .Dropped.Concat(state.Bases)
                        .Concat(state.ServerState is { } old ? [old] : [])
                        .Concat(state.Start is { } start ? [start.Layout] : [])
                        .Except(kept)
                        .Where(id => id != server),
                ],
                PauseRequested = false,
                Error = error,
                EndedAt = Now,
            },
            CancellationToken.None
        );
    }

    private static bool IsBuffered(FederatedJobState state) =>
        state.Spec!.Strategy.Type == FedBuff.Type;
}
