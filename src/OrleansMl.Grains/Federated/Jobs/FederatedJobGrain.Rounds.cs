using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Rounds;
using OrleansMl.Core.Rounds.Strategies;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Starting;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Jobs;

internal sealed partial class FederatedJobGrain
{
    // An act that wasn't answered within this is repeated; so is the look for devices when there were too few.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RowPeriod = TimeSpan.FromSeconds(1);
    private DateTimeOffset _rowAt;
    private DateTimeOffset? _actedAt;
    private int _workFailures;
    private (int Round, bool Ended) _tidied;
    private Task _tidyingNow = Task.CompletedTask;

    /// <summary>Does what the state asks for. What fails is done again by the next tick, or by the next activation.</summary>
    private async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ActAsync(cancellationToken);
            if (_rowBehind && Now - _rowAt >= RowPeriod)
            {
                _rowBehind = false;
                _rowAt = Now;
                // It waits for the database too: that time is given back as well.
                await (
                    IsIn(_state.Current, RoundPhase.Open)
                        ? ReachAsync(_state.Current, () => _catalog.PublishAsync(Row))
                        : _catalog.PublishAsync(Row)
                );
            }
        }
        catch (Exception error)
        {
            LogAdvanceFailed(_logger, error, Job, _state.Current.Phase, _state.Current.RoundPhase);
        }
        if (_state.Current.Phase is not FederatedJobPhase.Running && _offers.IsOpen)
            _offers.Publish(null);
        _offers.Repeat();
        BeginTidying();
        if (
            _state.Current
                is { Phase: FederatedJobPhase.Preparing or FederatedJobPhase.Running }
                    or { CancelRequested: true, EndedAt: null }
            || RoundDecisions.HasWeightsLeft(_state.Current)
        )
            return;
        if (_offers.IsWithdrawn && IsTidy)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    private async Task ActAsync(CancellationToken cancellationToken)
    {
        var state = _state.Current;
        if (state.CancelRequested && !RoundTransitions.IsEnded(state.Phase))
            await EndCancelledAsync(cancellationToken);
        else if (state.Phase is FederatedJobPhase.Preparing && state.Spec is not null)
        {
            if (IsDue() && await FindStartAsync(state, cancellationToken) is { } spec)
                _work.Prepare(new PreparationSpec { Job = Job, Spec = spec });
        }
        else if (RoundDecisions.HasWeightsLeft(state))
        {
            if (IsDue())
                _work.Combine(Combining(state) with { Made = state.Newest });
        }
        else if (state.Phase is not FederatedJobPhase.Running)
            return;
        else if (state.Round is null || RoundTransitions.IsOver(state.RoundPhase))
        {
            if (state.OpenAt is not { } opening || Now >= opening)
                await GoOnAsync(state, cancellationToken);
        }
        else if (state.RoundPhase is RoundPhase.Open)
            await WatchAsync(state, cancellationToken);
        else if (!IsDue())
            return;
        else if (state.RoundPhase is RoundPhase.Sealing)
            SealLeaves(state.Round);
        else if (state.RoundPhase is RoundPhase.Combining)
            _work.Combine(Combining(state));
        else
            await RegisterAsync(state, cancellationToken);
    }

    /// <summary>Writes a new phase and does at once what it asks for.</summary>
    private async Task MoveAsync(FederatedJobState next, CancellationToken cancellationToken)
    {
        await CommitAsync(next);
        _actedAt = null;
        _workFailures = 0;
        _heldUp = null;
        await AdvanceAsync(cancellationToken);
    }

    private bool IsDue()
    {
        if (_actedAt is { } acted && Now - acted < RepeatAfter)
            return false;
        _actedAt = Now;
        return true;
    }

    private static CombineRound Combining(FederatedJobState state) =>
        new()
        {
            Round = state.Round!,
            Spec = state.Spec!,
            Leaves = state.Leaves,
            ServerState = state.ServerState,
            Start = state.Start!.Start,
            Register = RoundDecisions.MayRegister(state) || RoundDecisions.HasWeightsLeft(state),
            Evaluate = RoundDecisions.MustEvaluate(state) && !RoundDecisions.HasWeightsLeft(state),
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
            var refused = $"the round's model was rejected: {error.Message}";
            await TidyAsync();
            await EndAsync(
                RoundDecisions.Fail(state, Record(state, RoundPhase.Failed, refused)),
                FederatedJobPhase.Failed,
                refused
            );
            return;
        }
        await SucceedAsync(state, result, versions, state.Last, cancellationToken);
    }

    /// <summary>Registers the last weights of a job that failed or was cancelled. No alias moves: nobody said that they are good enough.</summary>
    private async Task RegisterLastAsync(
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
            await GiveLastUpAsync(state, error.Message);
            return;
        }
        await _references.RemoveAsync(
            Owner,
            [
                .. RoundDecisions
                    .Made(result)
                    .Except(state.Bases)
                    .Where(id => id != state.ServerState),
            ],
            CancellationToken.None
        );
        await CommitAsync(state with { Unversioned = false, Version = versions[0] });
    }

    private Task GiveLastUpAsync(FederatedJobState state, string error) =>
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
        await TidyAsync();
        if (state.Spec!.Privacy is not null && result.Privacy is null)
            result = result with
            {
                Privacy = await OwnThread.RunAsync(
                    () => FederatedPlanner.Spend(state.Spec, state.Privacy, 1),
                    cancellationToken
                ),
            };
        var record = Record(state, RoundPhase.Done, null) with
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
            await GoOnAsync(next, cancellationToken);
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
        await TidyAsync();
        LogRoundFailed(_logger, Job, state.Round!.Round, error);
        var next = RoundDecisions.Fail(state, Record(state, RoundPhase.Failed, error), counts);
        if (counts && next.FailedRounds >= RoundDecisions.Coming(state).Stop.FailedRounds)
            await EndAsync(
                next,
                FederatedJobPhase.Failed,
                $"{next.FailedRounds} consecutive rounds failed. Last error: {error}"
            );
        else
            await GoOnAsync(next, cancellationToken);
    }

    private RoundRecord Record(FederatedJobState state, RoundPhase phase, string? error)
    {
        var plan = state.Round!;
        var accepted = state.Leaves.Count > 0 ? state.Leaves.Sum(leaf => leaf.Updates) : Accepted;
        FederatedTelemetry.Rounds.Add(1, GrainTelemetry.Tag("outcome", phase));
        FederatedTelemetry.Updates.Add(accepted);
        FederatedTelemetry.RoundSeconds.Record((Now - plan.OpenedAt).TotalSeconds);
        var steps = _told.Steps(_offers.Selected, accepted, state.Leaves);
        return new RoundRecord
        {
            Round = plan.Round,
            Phase = phase,
            Selected = steps[RoundSteps.Task],
            Accepted = accepted,
            Refused = _told.Refused,
            Steps = steps,
            BytesDown = _told.BytesDown,
            BytesUp = _told.BytesUp,
            OpenedAt = plan.OpenedAt,
            SealedAt = state.SealedAt ?? Now,
            EndedAt = Now,
            Error = error,
        };
    }

    /// <summary>Ends the job. The newest weights stay, for whoever wants to go on from them; what the strategy remembers, where it failed and may be resumed.</summary>
    private async Task EndAsync(FederatedJobState state, FederatedJobPhase phase, string? error)
    {
        var kept = state.Bases.TakeLast(1).ToArray();
        var server = phase is FederatedJobPhase.Failed ? state.ServerState : null;
        await MoveAsync(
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
