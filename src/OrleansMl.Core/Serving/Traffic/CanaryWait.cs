using System.Globalization;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Describes what a running canary's step is waiting for.</summary>
public static class CanaryWait
{
    private const string NoTraffic =
        "the canary has had no traffic (tables, batch jobs, calls through a learner and calls that name a version do not count as requests)";

    /// <summary>Returns the step's unmet conditions and its deadline as a clause; empty if there is no canary.</summary>
    public static string Describe(TrafficSnapshot traffic, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(traffic);
        if (traffic is not { Canary: { } status, Policy.Canary: { } policy })
            return "";

        List<string> unmet = [];
        if ((traffic.CanaryStepRequests ?? 0) < policy.MinRequests)
            unmet.Add(
                $"{policy.MinRequests:N0} requests to version {status.Candidate} (minRequests; {(traffic.CanaryStepRequests is > 0 and var served ? $"{served:N0}" : "none")} so far)"
            );
        if (
            policy.MaxQualityDrop is not null
            && Math.Min(Outcomes(status.Stable), Outcomes(status.Candidate)) < policy.MinFeedback
        )
            unmet.Add(
                $"{policy.MinFeedback:N0} outcomes for each version (minFeedback; {Received(status.Stable)}, {Received(status.Candidate)})"
            );
        if (traffic.CanaryUncertainty is { } uncertainty)
            unmet.Add(uncertainty);

        var deadline =
            unmet.Count == 0 ? ""
            : policy.MaxWaitSeconds is { } seconds
                ? $"; it ends by {Format(status.Since.AddSeconds(Math.Max(seconds, policy.HoldSeconds)))} at the latest"
            : "; it has no timeout (set maxWaitSeconds to add one)";
        var held = status.Since.AddSeconds(policy.HoldSeconds);
        if (now < held)
            unmet.Add($"its minimum duration to end at {Format(held)} (holdSeconds)");
        return unmet.Count == 0
            ? "this step has met its conditions and is about to end"
            : $"this step is waiting for {string.Join(" and for ", unmet)}{deadline}{(traffic.Arms.All(arm => arm.Requests == 0) ? $"; {NoTraffic}" : "")}";

        ArmStatistics? Arm(int version) =>
            traffic.Arms.FirstOrDefault(arm => arm.Version == version);

        long Outcomes(int version) =>
            Math.Max(
                policy.QualityMetric is null ? Arm(version)?.Outcomes ?? 0 : 0,
                Arm(version) is { Quality: not null, GroundTruthOutcomes: { } joined } ? joined : 0
            );

        string Received(int version) =>
            Outcomes(version) is > 0 and var count ? $"version {version} has {count:N0}"
            : Arm(version)?.GroundTruthOutcomes is { } joined
                ? $"the {joined:N0} of version {version} do not define the metric yet"
            : $"version {version} has none";
    }

    /// <summary>Formats the current step, counted from 1, such as <c>2 of 3</c>. A promoted canary is at its last step.</summary>
    /// <param name="status">The canary's status.</param>
    /// <param name="steps">The number of steps in the policy, or null if it is unknown.</param>
    public static string FormatStep(CanaryStatus status, int? steps)
    {
        ArgumentNullException.ThrowIfNull(status);
        return steps is { } count
            ? $"{Math.Min(status.Step + 1, count)} of {count}"
            : $"{status.Step + 1}";
    }

    /// <summary>Formats a deadline.</summary>
    public static string Format(DateTimeOffset deadline) =>
        deadline.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
}
