using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Jobs;

/// <summary>Describes a job to operators, and its round to leaves.</summary>
internal static class JobViews
{
    public const string WaitingPrefix = "The job is waiting and will continue automatically:";

    public static FederatedJobSnapshot Snapshot(
        FederatedJobState state,
        RoundProgress progress,
        int selected,
        string? blockedReason
    )
    {
        var reports = progress.DeviceReports;
        var open = state.IsIn(RoundPhase.Open);
        var accepted = progress.CountAccepted(state);

        return new FederatedJobSnapshot
        {
            Spec = RoundDecisions.GetNextRoundSpec(state),
            Phase = state.Phase,
            Revision = state.Revision,
            Round = state.Round?.Round ?? 0,
            RoundPhase = state.Round is null ? null : state.RoundPhase,
            Accepted = accepted,
            RoundDeadline = open ? progress.Deadline(state) : null,
            FailedRounds = state.FailedRounds,
            SucceededRounds = state.Succeeded,
            LastRound = state.LastRound,
            Base = state.Bases.Count > 0 ? state.Bases[^1] : null,
            Privacy = state.Privacy,
            ResampledCohorts = state.ResampledCohorts,
            UnchargedRounds = state.UnchargedRounds,
            MeasuredRounds = state.MeasuredRounds,
            Statistics = state.Counted?.Statistics,
            Evaluation = state.Evaluated?.Evaluations[0],
            Version = state.Version,
            Promotion = state.Promotion,
            Graph = state.Start?.Describe(state.Spec!.Work).Graph,
            SharedWeights = state.Start?.Elements,
            Notes = JobModels.Notes(state),
            Declined = reports.Declined ?? state.LastRound?.Declined,
            PauseRequested = state.PauseRequested,
            Error = state.Error ?? blockedReason ?? progress.DescribeMissingDevices(state),
            SubmittedAt = state.SubmittedAt,
            EndedAt = state.EndedAt,
            BytesDown = state.BytesDown + (state.IsBetweenRounds() ? 0 : reports.BytesDown),
            BytesUp = state.BytesUp + (state.IsBetweenRounds() ? 0 : reports.BytesUp),
            Steps = state.IsBetweenRounds()
                ? state.LastRound?.Steps ?? new Dictionary<string, int>()
                : reports.Steps(selected, accepted, state.Leaves),
        };
    }

    /// <summary>Describes a round that is in progress, or returns null. Round 0 means whichever round is open.</summary>
    public static RoundBrief? Brief(FederatedJobState state, int round)
    {
        if (state.Round is not { } plan || state.Phase is not FederatedJobPhase.Running)
            return null;

        var isAvailable =
            round == 0
                ? state.RoundPhase is RoundPhase.Open
                : round == plan.Round && !RoundTransitions.IsOver(state.RoundPhase);
        if (!isAvailable)
            return null;

        return new RoundBrief
        {
            Plan = plan,
            // A measurement's sums are added as they are, whatever the job does with weight changes.
            Spec = plan.Plan.Measure is null
                ? state.Spec!
                : state.Spec! with
                {
                    Strategy = new(),
                    Aggregation = new(),
                    Screening = new(),
                    Work = new() { MaxExamples = 1 },
                },
            Template = state.Start?.Template(),
            Oldest = RoundPlans.Oldest(state.Spec!, plan.Round),
            PreviousBase = state.Bases.Count > 1 ? state.Bases[^2] : null,
            MedianNorm = state.Newest?.DeviceMetrics.GetValueOrDefault(LeafTotals.MedianNorm) ?? 0,
        };
    }
}
