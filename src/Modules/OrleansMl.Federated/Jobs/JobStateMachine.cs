using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Pure queries and transitions of a job's phases. <see cref="RoundDecisions"/> applies the outcomes of rounds.</summary>
internal static class JobStateMachine
{
    public static bool IsIn(this FederatedJobState state, params ReadOnlySpan<RoundPhase> phases) =>
        state is { Phase: FederatedJobPhase.Running, Round: not null }
        && phases.Contains(state.RoundPhase);

    public static bool IsClosing(this FederatedJobState state) =>
        state.IsIn(RoundPhase.Sealing, RoundPhase.Combining, RoundPhase.Registering);

    public static bool IsBetweenRounds(this FederatedJobState state) =>
        state.Round is null || RoundTransitions.IsOver(state.RoundPhase);

    public static bool IsBuffered(this FederatedJobState state) =>
        state.Spec!.Strategy.Type == FedBuff.Type;

    /// <summary>Returns the spec with the noise of the current or next round.</summary>
    public static FederatedSpec GetAccountedSpec(this FederatedJobState state) =>
        state.NeedsStatistics() ? FederatedPlanner.ForStatistics(state.Spec!) : state.Spec!;

    public static bool NeedsStatistics(this FederatedJobState state) =>
        state is { Spec.Statistics: not null, Counted: null };

    /// <summary>Checks whether the latest round evaluates or collects statistics, instead of training.</summary>
    public static bool IsMeasuring(this FederatedJobState state) =>
        state.Round?.Plan.Measure is not null;

    public static bool HasPendingSteps(this FederatedJobState state) =>
        state
            is { Phase: FederatedJobPhase.Preparing or FederatedJobPhase.Running }
                or { CancelRequested: true, EndedAt: null }
        || RoundDecisions.HasUnregisteredWeights(state);

    public static FederatedJobState WithCaller(this FederatedJobState state) =>
        state with
        {
            Initiators = Initiators.AddTo(state.Initiators ?? [state.Spec!.SubmittedBy]),
        };

    public static void CheckTransition(string job, FederatedJobState state, FederatedJobState next)
    {
        if (
            state.Spec is not null
            && state.Phase != next.Phase
            && !RoundTransitions.MayFollow(state.Phase, next.Phase)
        )
            throw new InvalidOperationException(
                $"Federated job '{job}' cannot transition from {state.Phase} to {next.Phase}."
            );

        if (
            state.Round is { } round
            && round.Round == next.Round?.Round
            && state.RoundPhase != next.RoundPhase
            && !RoundTransitions.MayFollow(state.RoundPhase, next.RoundPhase)
        )
            throw new InvalidOperationException(
                $"Round {round.Round} of federated job '{job}' cannot transition from {state.RoundPhase} to {next.RoundPhase}."
            );
    }

    /// <summary>Validates a changed spec and fills in the values derived since submission. Returns null if nothing changes.</summary>
    public static FederatedSpec? ResolveChange(
        string job,
        FederatedJobState state,
        FederatedSpec next,
        long expectedRevision,
        FederatedOptions options
    )
    {
        if (RoundTransitions.IsEnded(state.Phase))
            throw new ConflictException(
                $"Federated job '{job}' cannot be changed because it {PhaseText.WithVerb(state.Phase)}. Submit a new job."
            );
        if (FederatedSpecs.AreSame(RoundDecisions.GetNextRoundSpec(state), next))
            return null;

        // Rounds also increase the revision, so only an unseen change of the definition is a conflict.
        if (expectedRevision < state.SpecRevision || expectedRevision > state.Revision)
            throw new ConflictException(
                $"Federated job '{job}' was last changed at revision {state.SpecRevision}, but this request is based on revision {expectedRevision}. Reload the job and try again."
            );

        // Keep the initial version that was, or is being, trained from the same configuration.
        if (next.Model is { Start: null, Config: { } config } && config == state.Spec!.Model.Config)
            next = next with { Model = next.Model with { Start = state.Spec.Model.Start } };
        if (next.Privacy is { Noise: 0 } privacy)
            next = next with { Privacy = privacy with { Noise = state.Spec!.Privacy?.Noise ?? 0 } };

        if (next.Privacy is { Mechanism: NoiseMechanism.Ftrl } ftrl)
            next = next with
            {
                Privacy = ftrl with { Correlation = state.Spec!.Privacy?.Correlation },
            };

        FederatedSpecs.Check(job, next, options);
        FederatedSpecs.CheckChange(state, next);
        if (state.Start?.Scoring is { } scoring)
            ConditionMetrics.Check(next, scoring);
        return next;
    }

    public static FederatedJobState Restart(FederatedJobState state) =>
        state with
        {
            Phase = FederatedJobPhase.Preparing,
            FailedRounds = 0,
            Dropped = [],
            OpenAt = null,
            CancelRequested = false,
            ImportTask = null,
            Error = null,
            EndedAt = null,
        };

    /// <summary>
    /// Ends the job and keeps its latest weights for further training. A failed or cancelled job also keeps the
    /// strategy's state, so that it can resume.
    /// </summary>
    public static FederatedJobState End(
        FederatedJobState state,
        FederatedJobPhase phase,
        string? error,
        DateTimeOffset now
    )
    {
        var kept = state.Bases.TakeLast(1).ToArray();
        var server = phase is FederatedJobPhase.Succeeded ? null : state.ServerState;
        return state with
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
            EndedAt = now,
        };
    }
}
