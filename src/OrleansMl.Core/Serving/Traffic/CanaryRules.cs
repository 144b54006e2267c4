using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Traffic;

/// <summary>
/// Evaluates a canary. Breaching a threshold ends it immediately; otherwise it advances once the step has reached its minimum duration and
/// request count.
/// </summary>
public static class CanaryRules
{
    // Significance level for rolling back on error rate before the minimum request count, so that a version that fails every request is
    // removed quickly.
    private const double EarlySignificanceLevel = 0.0005;

    /// <summary>The author of the decisions that these rules make.</summary>
    public const string Actor = "canary";

    // A silo that has just started is this much slower with any version.
    private const double MinLatencyGapSeconds = 0.00025;

    // A tiny allowed drop could otherwise hold a step practically forever.
    private const int MaxFeedbackFactor = 100;

    /// <summary>Checks whether the canary controls routing: it is active and its alias points where the phase expects. An external alias change takes precedence.</summary>
    /// <param name="aliased">The version that the canary's alias points to; 0 if none.</param>
    public static bool ControlsRouting(CanaryStatus status, int aliased)
    {
        ArgumentNullException.ThrowIfNull(status);
        return status.Phase switch
        {
            CanaryPhase.Running => aliased == status.Stable,
            CanaryPhase.Watching => aliased == status.Candidate,
            // The alias is being moved.
            CanaryPhase.Promoting or CanaryPhase.RollingBack => aliased == status.Stable
                || aliased == status.Candidate,
            _ => false,
        };
    }

    public static CanaryVerdict Evaluate(
        CanaryPolicy policy,
        CanaryStatus status,
        CanaryEvidence evidence,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(status);
        ArgumentNullException.ThrowIfNull(evidence);
        if (status.Phase is not (CanaryPhase.Running or CanaryPhase.Watching))
            return new(CanaryMove.Hold, "");
        if (status.Phase is CanaryPhase.Running && evidence.Aliased == status.Candidate)
            return new(
                CanaryMove.Settle,
                $"it was given the alias '{policy.Alias}' before the rollout ended"
            );
        if (!ControlsRouting(status, evidence.Aliased))
            return new(
                CanaryMove.GiveWay,
                $"alias '{policy.Alias}' was changed by something other than the canary rollout: it now points to {(evidence.Aliased == 0 ? "no version" : $"version {evidence.Aliased}")}"
            );
        if (Breach(policy, evidence) is { } breach)
            return new(CanaryMove.RollBack, breach);
        var lasted = (now - status.Since).TotalSeconds;

        if (status.Phase == CanaryPhase.Watching)
            return EvaluatePromoted(policy, evidence, lasted);

        var decisive = Decisive(policy, evidence);
        var candidate = evidence.Candidate;
        var uncertainty = FindUncertainty(policy, status, decisive);
        var lacks =
            candidate.Requests < policy.MinRequests ? $"{policy.MinRequests} requests"
            : policy.MaxQualityDrop is not null && decisive is null
                ? $"{policy.MinFeedback} outcomes"
            : uncertainty is not null ? "conclusive outcomes"
            : null;
        if (
            lasted < policy.HoldSeconds
            || (lacks is not null && lasted < (policy.MaxWaitSeconds ?? double.PositiveInfinity))
        )
            return new(CanaryMove.Hold, uncertainty ?? "");

        var seen =
            $"step {status.Step + 1} of {policy.Steps.Count} lasted {lasted:0} s with {candidate.Requests} requests, of which {candidate.Errors} failed";
        // The wait for more requests is over, so take the small sample at face value.
        if (Rate(candidate) > policy.MaxErrorRate)
            return new(
                CanaryMove.RollBack,
                $"{seen}: the error rate is above {policy.MaxErrorRate:P1}"
            );
        // A drop that is still too uncertain for repeated looks is tested once, when no further outcomes can decide it.
        var looks = policy.MaxWaitSeconds is null ? 1 : CountComparisons(policy);
        var comparisons = CanaryQuality.Of(policy, evidence).ToList();
        var undecided =
            lacks is not null ? comparisons
            : decisive is not null && IsLastComparison(policy, status) ? [decisive]
            : [];
        if (
            policy.MaxQualityDrop is { } tolerance
            && undecided.Find(each => each.IsWorseAtLastLook(tolerance, looks)) is { } worse
        )
            return new(
                CanaryMove.RollBack,
                $"{(lacks is null ? "" : $"the wait for {lacks} timed out, and ")}{worse.DescribeBreach(tolerance)}"
            );

        // A version that flags nothing has no precision, and must not pass for that reason.
        if (
            comparisons.Count == 0
            && policy is { MaxQualityDrop: not null, QualityMetric: not null }
            && evidence
                is { StableQuality.Outcomes: > 0, CandidateQuality.Outcomes: > 0 }
                    and not { StableQuality.Metric: not null, CandidateQuality.Metric: not null }
        )
            return new(
                CanaryMove.RollBack,
                $"the wait for {lacks} timed out, and {CanaryQuality.ExplainNone(policy, evidence)} (qualityMetric: {policy.QualityMetric})"
            );

        var reason = lacks is null
            ? $"{seen}, and no threshold was exceeded"
            : $"{seen}, and the wait for {lacks} timed out";
        if ((decisive ?? comparisons.FirstOrDefault()) is { } quality)
            reason +=
                $"; {quality.Describe("against")}{(policy.MaxQualityDrop is null ? ", which decides nothing without maxQualityDrop" : "")}";
        else if (policy.MaxQualityDrop is not null)
            reason +=
                $"; quality was not tested, because {CanaryQuality.ExplainNone(policy, evidence)}";
        if (
            policy.MaxQualityDrop is > 0 and var allowed
            && IsLastComparison(policy, status)
            && decisive?.IsCleared(allowed) == false
        )
            reason +=
                $"; a drop of {CanaryQuality.SevereFactor * allowed:0.####} was not ruled out";
        return new(
            status.Step + 1 < policy.Steps.Count ? CanaryMove.Advance : CanaryMove.Promote,
            reason
        );
    }

    private static string? Breach(CanaryPolicy policy, CanaryEvidence evidence)
    {
        var stable = evidence.Stable;
        var candidate = evidence.Candidate;
        var rate = Rate(candidate);
        if (candidate.Requests < policy.MinRequests)
            return
                SignificanceTests.BinomialTail(
                    candidate.Errors,
                    candidate.Requests,
                    policy.MaxErrorRate
                ) < EarlySignificanceLevel
                ? $"{candidate.Errors} of the first {candidate.Requests} requests failed: significantly above the maximum error rate of {policy.MaxErrorRate:P1}"
                : Quality(policy, evidence);
        if (rate > policy.MaxErrorRate)
            return $"error rate {rate:P2} over {candidate.Requests} requests is above {policy.MaxErrorRate:P2}";
        if (stable.Requests >= policy.MinRequests)
        {
            if (policy.MaxErrorIncrease is { } increase && rate - Rate(stable) > increase)
                return $"error rate {rate:P2} is more than {increase:P2} above the old version's {Rate(stable):P2}";
            if (
                policy.MaxLatencyRatio is { } ratio
                && HasLatencies(candidate, policy)
                && HasLatencies(stable, policy)
                && LatencyHistogram.Percentile(candidate.Latencies, policy.LatencyPercentile)
                    is { } mine
                && LatencyHistogram.Percentile(stable.Latencies, policy.LatencyPercentile)
                    is { } old
                && mine > Math.Max(ratio * old, old + MinLatencyGapSeconds)
            )
                return $"latency at percentile {policy.LatencyPercentile:0.###} is {mine * 1e3:0.###} ms, more than {ratio} times the old version's {old * 1e3:0.###} ms";
        }
        return Quality(policy, evidence);
    }

    private static string? Quality(CanaryPolicy policy, CanaryEvidence evidence) =>
        policy.MaxQualityDrop is { } tolerance
        && Decisive(policy, evidence) is { } quality
        && quality.IsWorseAtAnyLook(tolerance)
            ? quality.DescribeBreach(tolerance)
            : null;

    private static CanaryVerdict EvaluatePromoted(
        CanaryPolicy policy,
        CanaryEvidence evidence,
        double lasted
    )
    {
        if (
            policy.MaxQualityDrop is { } tolerance
            && CanaryQuality.FindCollapse(policy, evidence, tolerance) is { } collapse
        )
            return new(CanaryMove.RollBack, collapse);
        return lasted >= policy.WatchSeconds
            ? new(CanaryMove.Settle, $"monitored for {lasted:0} s without exceeding a threshold")
            : new(CanaryMove.Hold, "");
    }

    /// <summary>Whether no later step gives the old version any traffic.</summary>
    private static bool IsLastComparison(CanaryPolicy policy, CanaryStatus status) =>
        status.Step == CountComparisons(policy) - 1;

    private static int CountComparisons(CanaryPolicy policy) =>
        Math.Max(1, policy.Steps.Count(share => share < 1));

    /// <summary>Says why the step needs more outcomes than the minimum; null if it does not.</summary>
    private static string? FindUncertainty(
        CanaryPolicy policy,
        CanaryStatus status,
        CanaryQuality? quality
    ) =>
        policy.MaxQualityDrop is { } tolerance
        && quality is not null
        && status.Share < 1
        && IsLastComparison(policy, status)
        && quality.Outcomes < MaxFeedbackFactor * policy.MinFeedback
        && quality.CanBeCleared(tolerance)
        && !quality.IsCleared(tolerance)
            ? $"more outcomes, because {quality.Describe("against")} does not yet rule out a drop of {CanaryQuality.SevereFactor * tolerance:0.####}"
            : null;

    private static CanaryQuality? Decisive(CanaryPolicy policy, CanaryEvidence evidence) =>
        CanaryQuality
            .Of(policy, evidence)
            .FirstOrDefault(each => each.Outcomes >= policy.MinFeedback);

    // The few requests that missed the cache include the version's first, which is always slow.
    private static bool HasLatencies(ArmTally statistics, CanaryPolicy policy) =>
        statistics.Requests - statistics.Cached >= policy.MinRequests;

    private static double Rate(ArmTally statistics) =>
        statistics.Requests == 0 ? 0 : (double)statistics.Errors / statistics.Requests;
}
