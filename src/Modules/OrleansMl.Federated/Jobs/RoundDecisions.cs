using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Jobs;

/// <summary>Pure functions that derive a job's next state from the outcome of a round.</summary>
internal static class RoundDecisions
{
    // Weight of the latest round in the moving average of round durations that paces devices.
    private const double PeriodWeight = 0.3;

    /// <summary>Checks whether the current round may produce a model version, in which case its ONNX file must be exported.</summary>
    public static bool MayRegister(FederatedJobState state)
    {
        var spec = GetNextRoundSpec(state);
        var trained = CountTrained(state);
        return spec.Stop.Rounds > 0
            && !AwaitsLaterRound(state)
            && (
                IsDue(spec, trained)
                || IsLast(state)
                || (spec.Stop.When.Count > 0 && (state.IsMeasuring() || IsScored(spec, trained)))
            );
    }

    /// <summary>Records the version that holds the last weights of a failed or cancelled job.</summary>
    public static FederatedJobState WithFinalVersion(
        FederatedJobState state,
        ModelVersionId version
    ) =>
        state with
        {
            Unversioned = false,
            Version = version,
            Promotion = state.Spec!.Promotion is { } promotion
                ? new PromotionDecision
                {
                    Alias = promotion.Alias,
                    Promoted = false,
                    Reason = "the job ended before it met its stopping condition",
                }
                : null,
        };

    /// <summary>Records why the last weights of a failed or cancelled job have no version.</summary>
    public static FederatedJobState WithoutFinalVersion(FederatedJobState state, string error) =>
        state with
        {
            Unversioned = false,
            Error =
                $"{state.Error} The job's last weights could not be registered as a model version: {error}".TrimStart(),
        };

    /// <summary>Returns the number of successful training rounds once the current round has succeeded.</summary>
    public static int CountTrained(FederatedJobState state) =>
        state.Succeeded + (state.IsMeasuring() ? 0 : 1);

    /// <summary>
    /// Checks whether to evaluate the round's weights on the central dataset: on schedule, or when they may become a
    /// version.
    /// </summary>
    public static bool MustEvaluate(FederatedJobState state) =>
        GetNextRoundSpec(state).Evaluation is { Dataset: not null }
        && (IsScored(GetNextRoundSpec(state), state.Succeeded + 1) || MayRegister(state));

    /// <summary>
    /// Returns why the job ends after a successful round (empty if it reached its round count), or null if it
    /// continues.
    /// </summary>
    public static string? FindStopReason(FederatedJobState state, IReadOnlyList<Evaluation> scores)
    {
        if (AwaitsLaterRound(state))
            return null;

        var stop = GetNextRoundSpec(state).Stop;
        if (scores.Count > 0)
            foreach (var condition in stop.When)
                if (
                    PromotionRule.Parse(condition).Evaluate(scores, champion: null) is
                    { Holds: true } satisfied
                )
                    return satisfied.Reason;

        if (CountTrained(state) >= stop.Rounds)
            return "";
        return IsLast(state) ? BudgetSpent(state.Spec!) : null;
    }

    /// <summary>Checks whether a failed or cancelled job has weights that still need to be registered as a version.</summary>
    public static bool HasUnregisteredWeights(FederatedJobState state) =>
        state
            is {
                Phase: FederatedJobPhase.Failed or FederatedJobPhase.Cancelled,
                Unversioned: true
            };

    /// <summary>Returns the message for a job whose next round would exceed its privacy budget.</summary>
    public static string BudgetSpent(FederatedSpec spec) =>
        $"The privacy budget (epsilon {spec.Privacy!.Epsilon}, delta {spec.Privacy.Delta}) is exhausted: another round would exceed it.";

    /// <summary>Checks whether an intermediate version is due after this number of successful rounds.</summary>
    public static bool IsDue(FederatedSpec spec, int succeeded) =>
        spec.Model.RegisterEvery > 0 && succeeded % spec.Model.RegisterEvery == 0;

    /// <summary>Returns the spec that applies to the next round, including any pending change.</summary>
    public static FederatedSpec GetNextRoundSpec(FederatedJobState state) =>
        state.NextSpec ?? state.Spec!;

    /// <summary>Returns the state after a successful round.</summary>
    public static FederatedJobState Succeed(
        FederatedJobState state,
        RoundRecord record,
        int keepBases
    )
    {
        var result = record.Result!;
        if (state.IsMeasuring())
            return SucceedMeasurement(state, record, result);

        // Anybody who may read a round could download the state by its hash, and subtract the noise of DP-FTRL or read the curvature.
        if (state.Spec!.Privacy?.Correlation is not null || state.Spec.Strategy.Type == Newton.Type)
            record = record with { Result = result with { ServerState = null } };

        ArtifactId[] bases = [.. state.Bases.Append(result.Base).TakeLast(keepBases)];
        return End(state, record, isRevealed: true) with
        {
            Bases = bases,
            ServerState = result.ServerState,
            Trained = state.FindNewtonTotals(),
            Dropped =
            [
                .. state
                    .Bases.Concat(state.ServerState is { } old ? [old] : [])
                    .Concat(GetProducedArtifacts(result))
                    .Except(bases)
                    .Where(id => id != result.ServerState && id != state.Start!.Layout)
                    .Distinct(),
            ],
            Succeeded = state.Succeeded + 1,
            IsEvaluationDue =
                AwaitsLaterRound(state)
                && (
                    FederatedPlanner.IsEvaluationDue(GetNextRoundSpec(state), state.Succeeded + 1)
                    || IsLast(state)
                ),
            FailedRounds = 0,
            Newest = result,
            BoundedNote = FlaggedExamples.DescribeBounded(record.Round, state.Leaves)
                ?? state.BoundedNote,
            Privacy = result.Privacy ?? state.Privacy,
            Version = record.Version ?? state.Version,
            Unversioned = record.Version is null,
        };
    }

    /// <summary>Checks whether the next selection depends on the current round's contributors. Poisson sampling rests all sampled devices.</summary>
    public static bool TracksContributors(FederatedJobState state) =>
        !state.IsMeasuring()
        && GetNextRoundSpec(state).Cohort is { Selection: not CohortSelection.Poisson } cohort
        && (cohort.SitOutRounds > 0 || TakesTurns(state) || !state.Contributors.IsEmpty);

    /// <summary>Records a successful round's packed contributors, who then sit out or give way to other devices.</summary>
    public static FederatedJobState AddContributors(
        FederatedJobState state,
        ReadOnlyMemory<byte> contributors
    ) =>
        state with
        {
            Earlier =
            [
                .. state
                    .Earlier.Prepend(contributors)
                    .Take(GetNextRoundSpec(state).Cohort.SitOutRounds),
            ],
            Contributors = TakesTurns(state)
                ? DeviceTurns.Add(state.Contributors, contributors, state.Population)
                : default,
        };

    /// <summary>Returns the state after a failed round, with unchanged weights.</summary>
    /// <param name="state">The state that contains the round.</param>
    /// <param name="record">The round's record.</param>
    /// <param name="counts">Whether the failure counts towards the job's limit of failed rounds.</param>
    public static FederatedJobState Fail(
        FederatedJobState state,
        RoundRecord record,
        bool counts = true
    ) =>
        End(state, record, MayHaveRevealedUpdates(state)) with
        {
            FailedRounds = state.FailedRounds + (counts ? 1 : 0),
            // Drop any artifacts that the round already produced.
            Dropped = state.Result is null
                ? state.Dropped
                :
                [
                    .. GetProducedArtifacts(state.Result)
                        .Except(state.Bases)
                        .Where(id => id != state.ServerState && id != state.Start?.Layout),
                ],
        };

    /// <summary>Checks whether a private round that fails now may have revealed its updates, or their sum, to someone who is not trusted.</summary>
    public static bool MayHaveRevealedUpdates(FederatedJobState state)
    {
        if (state.Spec!.Privacy is not { } privacy)
            return false;
        if (
            privacy.Type is PrivacyKind.Local
            || state.RoundPhase is RoundPhase.Combining or RoundPhase.Registering
        )
            return true;

        // A masked sum can be unmasked before the round is sealed. Only the leaves' results show that it had too few updates for that.
        return state is { Spec.Secure: not null, Leaves.Count: 0 };
    }

    /// <summary>Lists the artifacts that a round's aggregation produced.</summary>
    public static IReadOnlyList<ArtifactId> GetProducedArtifacts(CombinedRound result) =>
        [
            .. ((ArtifactId?[])[result.Base, result.ServerState, result.Onnx, result.Weights])
                .Concat(
                    result.Clusters.SelectMany(
                        static IEnumerable<ArtifactId?> (model) => [model.Onnx, model.Weights]
                    )
                )
                .OfType<ArtifactId>()
                .Where(static id => id != JobModels.NoWeights)
                .Distinct(),
        ];

    /// <summary>Checks whether only an evaluation round, which follows the current one, can register a version or end the job.</summary>
    private static bool AwaitsLaterRound(FederatedJobState state) =>
        state.Round?.Plan.Measure is { } measure
            ? measure.Scoring is null || state.Round.IsWithoutNew
            : state.Spec!.Evaluation is { OnDevices: true };

    private static bool TakesTurns(FederatedJobState state) =>
        state.Population > state.Round!.Target && !state.IsBuffered();

    private static bool IsLast(FederatedJobState state) =>
        CountTrained(state) >= GetNextRoundSpec(state).Stop.Rounds
        || CountTrained(state) >= state.BudgetRounds;

    private static FederatedJobState SucceedMeasurement(
        FederatedJobState state,
        RoundRecord record,
        CombinedRound result
    )
    {
        var next = End(state, record, isRevealed: true) with
        {
            MeasuredRounds = state.MeasuredRounds + 1,
            FailedRounds = 0,
            Privacy = result.Privacy ?? state.Privacy,
        };
        if (result.Statistics is not null)
            return next with { Counted = result };
        if (state.Round!.IsWithoutNew)
            return next with { WithoutNew = result };

        return next with
        {
            WithoutNew = null,
            IsEvaluationDue = false,
            Evaluated = result,
            Newest = state.Newest is { } newest
                ? newest with
                {
                    Evaluations = result.Evaluations,
                }
                : null,
            Dropped = [.. GetProducedArtifacts(result).Except(state.Bases)],
            Version = record.Version ?? state.Version,
            Unversioned = state.Unversioned && record.Version is null,
        };
    }

    private static DeviceCharge? ChargeDevices(FederatedJobState state, bool isRevealed) =>
        state.Spec!.Privacy switch
        {
            null => null,
            // The server also sees late and rejected updates, and the ledger does not record their devices.
            { Type: PrivacyKind.Local } when state.IsReserved => new(0, KeepsReservations: true),
            _ => new(
                isRevealed ? FederatedPlanner.DeviceRho(state.GetAccountedSpec()) : 0,
                KeepsReservations: false
            ),
        };

    private static bool IsScored(FederatedSpec spec, int succeeded) =>
        spec.Evaluation is { Dataset: not null } evaluation && succeeded % evaluation.Every == 0;

    private static FederatedJobState End(
        FederatedJobState state,
        RoundRecord record,
        bool isRevealed
    )
    {
        var pause = GetNextRoundSpec(state).Cohort.Pause;
        var period = (record.EndedAt - record.OpenedAt + pause).TotalSeconds;
        return state with
        {
            RoundPhase = record.Phase,
            LastRound = record,
            LastLeaves = state.Round!.Leaves,
            LastCharge = ChargeDevices(state, isRevealed),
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
