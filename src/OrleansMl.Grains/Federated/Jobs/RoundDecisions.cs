using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>What follows from how a round went; pure.</summary>
internal static class RoundDecisions
{
    // How much the newest period counts in the mean that devices are paced by.
    private const double PeriodWeight = 0.3;

    /// <summary>Whether a version may be due when the combining round succeeds: then its model file is made with it.</summary>
    public static bool MayRegister(FederatedJobState state)
    {
        var spec = Coming(state);
        return IsDue(spec, state.Succeeded + 1)
            || state.Succeeded + 1 >= spec.Stop.Rounds
            || state.Succeeded + 1 >= state.BudgetRounds
            || (spec.Stop.When.Count > 0 && IsScored(spec, state.Succeeded + 1));
    }

    /// <summary>Whether the combining round's weights are scored on the central dataset: when it is their turn, and when they may become a version.</summary>
    public static bool MustEvaluate(FederatedJobState state) =>
        Coming(state).Evaluation is { Dataset: not null }
        && (IsScored(Coming(state), state.Succeeded + 1) || MayRegister(state));

    /// <summary>Why the job ends with a round that succeeded; null: it goes on.</summary>
    public static string? FindEnd(FederatedJobState state, IReadOnlyList<Evaluation> scores)
    {
        var stop = Coming(state).Stop;
        if (scores.Count > 0)
            foreach (var condition in stop.When)
                if (
                    PromotionRule.Parse(condition).Evaluate(scores, champion: null) is
                    { Holds: true } met
                )
                    return met.Reason;
        return state.Succeeded + 1 >= stop.Rounds ? ""
            : state.Succeeded + 1 >= state.BudgetRounds ? BudgetSpent(state.Spec!)
            : null;
    }

    /// <summary>
    /// Whether rounds to which too few devices came lead to the job's end. Definitions of the first release said so by another number than the
    /// default alone.
    /// </summary>
    public static bool CountsAbsence(StoppingSpec stop) =>
        stop.FailWithoutDevices || stop.FailedRounds != StoppingSpec.DefaultFailedRounds;

    /// <summary>Whether a job that ended has weights that became no version and should.</summary>
    public static bool HasWeightsLeft(FederatedJobState state) =>
        state
            is {
                Phase: FederatedJobPhase.Failed or FederatedJobPhase.Cancelled,
                Unversioned: true
            };

    /// <summary>Why a job ends whose next round would pass its privacy budget.</summary>
    public static string BudgetSpent(FederatedSpec spec) =>
        $"The privacy budget (epsilon {spec.Privacy!.Epsilon}, delta {spec.Privacy.Delta}) is exhausted: another round would exceed it.";

    /// <summary>Whether a version is due after so many rounds that succeeded, though the job goes on.</summary>
    public static bool IsDue(FederatedSpec spec, int succeeded) =>
        spec.Model.RegisterEvery > 0 && succeeded % spec.Model.RegisterEvery == 0;

    /// <summary>The spec that holds for what comes next.</summary>
    public static FederatedSpec Coming(FederatedJobState state) => state.NextSpec ?? state.Spec!;

    /// <summary>The state after a round that succeeded.</summary>
    public static FederatedJobState Succeed(
        FederatedJobState state,
        RoundRecord record,
        int keepBases
    )
    {
        var result = record.Result!;
        ArtifactId[] bases = [.. state.Bases.Append(result.Base).TakeLast(keepBases)];
        return End(state, record) with
        {
            Bases = bases,
            ServerState = result.ServerState,
            Dropped =
            [
                .. state
                    .Bases.Concat(state.ServerState is { } old ? [old] : [])
                    .Concat(Made(result))
                    .Except(bases)
                    .Where(id => id != result.ServerState && id != state.Start!.Layout)
                    .Distinct(),
            ],
            Succeeded = state.Succeeded + 1,
            FailedRounds = 0,
            Newest = result,
            Privacy = result.Privacy ?? state.Privacy,
            Version = record.Version ?? state.Version,
            Unversioned = record.Version is null,
        };
    }

    /// <summary>The state after a round that failed; the weights stay.</summary>
    /// <param name="state">With the round.</param>
    /// <param name="record">Of the round.</param>
    /// <param name="counts">Whether it brings the job nearer to its end.</param>
    public static FederatedJobState Fail(
        FederatedJobState state,
        RoundRecord record,
        bool counts = true
    ) =>
        End(state, record) with
        {
            FailedRounds = state.FailedRounds + (counts ? 1 : 0),
            // What was made of it goes, if it came so far.
            Dropped = state.Result is null
                ? state.Dropped
                :
                [
                    .. Made(state.Result)
                        .Except(state.Bases)
                        .Where(id => id != state.ServerState && id != state.Start!.Layout),
                ],
        };

    /// <summary>The artifacts that a round's end made.</summary>
    public static IReadOnlyList<ArtifactId> Made(CombinedRound result) =>
        [
            .. ((ArtifactId?[])[result.Base, result.ServerState, result.Onnx, result.Weights])
                .Concat(
                    result.Clusters.SelectMany(
                        static IEnumerable<ArtifactId?> (model) => [model.Onnx, model.Weights]
                    )
                )
                .OfType<ArtifactId>()
                .Distinct(),
        ];

    private static bool IsScored(FederatedSpec spec, int succeeded) =>
        spec.Evaluation is { Dataset: not null } evaluation && succeeded % evaluation.Every == 0;

    private static FederatedJobState End(FederatedJobState state, RoundRecord record)
    {
        var pause = Coming(state).Cohort.Pause;
        var period = (record.EndedAt - record.OpenedAt + pause).TotalSeconds;
        return state with
        {
            RoundPhase = record.Phase,
            LastRound = record,
            LastLeaves = state.Round!.Leaves,
            Leaves = [],
            Result = null,
            Last = null,
            OpenAt = record.EndedAt + pause,
            BytesDown = state.BytesDown + record.BytesDown,
            BytesUp = state.BytesUp + record.BytesUp,
            PeriodSeconds =
                state.PeriodSeconds == 0
                    ? period
                    : state.PeriodSeconds + (PeriodWeight * (period - state.PeriodSeconds)),
        };
    }
}
