using System.Globalization;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>Describes what a running canary's step is waiting for.</summary>
public static class CanaryWait
{
    /// <summary>Returns the step's unmet conditions and its deadline as a clause; empty if there is no canary.</summary>
    public static string Describe(TrafficSnapshot traffic, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(traffic);
        if (traffic is not { Canary: { } status, Policy.Canary: { } policy })
            return "";

        List<string> unmet = [];
        if ((traffic.CanaryStepRequests ?? 0) < policy.MinRequests)
            unmet.Add(
                $"{policy.MinRequests:N0} requests to version {status.Candidate} (minRequests)"
            );
        if (
            policy.MaxQualityDrop is not null
            && Math.Min(Outcomes(status.Stable), Outcomes(status.Candidate)) < policy.MinFeedback
        )
            unmet.Add(
                $"{policy.MinFeedback:N0} outcomes with a 'value' for each version (minFeedback)"
            );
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
            : $"this step is waiting for {string.Join(" and for ", unmet)}{deadline}";

        long Outcomes(int version) =>
            traffic.Arms.FirstOrDefault(arm => arm.Version == version)?.Outcomes ?? 0;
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
