using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Devices;

namespace OrleansMl.Federated.Jobs;

/// <summary>Explains why a round lacks updates.</summary>
internal static class MissedQuorum
{
    /// <summary>Returns how many devices of a sealed round reached a step of secure aggregation, or else sent an update.</summary>
    public static int CountDevices(FederatedJobState state, string step) =>
        state.Leaves.Sum(leaf => Math.Max(leaf.Updates, leaf.Steps.GetValueOrDefault(step)));

    /// <summary>Begins the message of a job that lacks updates. It promises no progress, because absent devices may never return.</summary>
    public static string Introduce(FederatedJobState state, RoundDeviceReports reports)
    {
        var arrived = reports.Steps(selected: 0, accepted: 0, state.Leaves)[RoundSteps.Task];
        return
            reports.Declined is null && reports.Refused.Count == 0 && arrived < state.Round!.Quorum
            ? "The job is waiting for more devices:"
            : "The job is waiting for devices that can finish its task:";
    }

    /// <summary>Returns sentences that each begin with a space, or an empty string if nothing is known.</summary>
    /// <param name="selected">The devices that got the task, or null while the round is open.</param>
    public static string Explain(
        FederatedJobState state,
        RoundDeviceReports reports,
        int? selected,
        int accepted
    ) => string.Concat(FindCauses(state, reports, selected, accepted).Select(cause => $" {cause}"));

    private static IEnumerable<string> FindCauses(
        FederatedJobState state,
        RoundDeviceReports reports,
        int? selected,
        int accepted
    )
    {
        var plan = state.Round!;
        var cohort = state.Spec!.Cohort;
        if (plan.Group is { IsHeldOut: true })
            yield return "The round is an evaluation, in which only the held-out devices take part.";
        if (reports.Refused.Count > 0)
            yield return $"Updates were rejected: {string.Join(", ", reports.Refused.Select(reason => $"{reason.Value:N0} for '{reason.Key}'"))}.";
        if (FederatedNotes.DescribeDeclined(reports.Declined) is { } declined)
            yield return $"Check-ins were declined: {declined}.";
        if (state.Spec.Secure is not null)
            yield return $"Secure aggregation needs {plan.Quorum:N0} devices that can mask their updates and are online at the same time; a job with {SecureDefaults.Off} does not.";

        var resting = DeviceNumbers.Unpack(RoundPlans.GetExcludedDevices(state).Span).Length;
        if (resting > 0 && state.Population - resting < 2L * plan.Target)
            yield return $"{resting:N0} of the {state.Population:N0} eligible devices sit out (cohort.sit_out_rounds).";

        var remedy =
            $"If the others have left, lower cohort.size and cohort.quorum {DeviceShortage.WithUpdate(state.Spec)}.";
        if (Quorums.MayShrink(state.Spec) && plan.Quorum > Quorums.MinReduced)
            remedy +=
                $" Otherwise the job lowers them once those devices have been silent for days, if {Quorums.MinReduced} remain.";
        if (selected is not { } arrived)
        {
            yield return remedy;
            yield break;
        }

        if (cohort.Selection is CohortSelection.Poisson)
        {
            yield return $"{arrived:N0} of the {plan.Target:N0} sampled devices checked in.";
            if (accepted > 0 && cohort.Rate * cohort.Size / accepted is <= 1 and var rate)
                yield return $"At this turnout, cohort.size needs a cohort.rate of about {rate:G2}.";
        }
        else if (arrived >= plan.Quorum)
            yield return $"{arrived:N0} devices got the task. Raise cohort.overprovision or cohort.deadline_seconds to allow for those that do not finish.";
        else
            yield return $"Only {arrived:N0} devices checked in. To reach more, raise cohort.{(state.Members.IsEmpty ? "deadline_seconds" : "overprovision")}. {remedy}";
    }
}
