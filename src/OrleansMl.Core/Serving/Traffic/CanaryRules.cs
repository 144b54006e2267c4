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

        // A drop that may be noise has until the end of the step to vanish.
        var decisive = Decisive(policy, evidence);
        var drop = decisive?.FindBreach(policy.MaxQualityDrop);
        if (
            status.Phase == CanaryPhase.Watching
            && lasted >= policy.WatchSeconds
            && drop is not null
        )
            return new(CanaryMove.RollBack, drop);
        if (status.Phase == CanaryPhase.Watching)
            return lasted >= policy.WatchSeconds
                ? new(
                    CanaryMove.Settle,
                    $"monitored for {lasted:0} s without exceeding a threshold"
                )
                : new(CanaryMove.Hold, "");
        var candidate = evidence.Candidate;
        var lacks =
            candidate.Requests < policy.MinRequests ? $"{policy.MinRequests} requests"
            : policy.MaxQualityDrop is not null && decisive is null
                ? $"{policy.MinFeedback} outcomes"
            : null;
        if (
            lasted < policy.HoldSeconds
            || (lacks is not null && lasted < (policy.MaxWaitSeconds ?? double.PositiveInfinity))
        )
            return new(CanaryMove.Hold, "");
        var seen =
            $"step {status.Step + 1} of {policy.Steps.Count} lasted {lasted:0} s with {candidate.Requests} requests, of which {candidate.Errors} failed";
        // The wait for more requests is over, so take the small sample at face value.
        if (Rate(candidate) > policy.MaxErrorRate)
            return new(
                CanaryMove.RollBack,
                $"{seen}: the error rate is above {policy.MaxErrorRate:P1}"
            );
        if (drop is not null)
            return new(CanaryMove.RollBack, drop);

        var comparisons = CanaryQuality.Of(policy, evidence).ToList();
        if (
            lacks is not null
            && comparisons
                .Select(each => each.FindBreach(policy.MaxQualityDrop))
                .FirstOrDefault(breach => breach is not null)
                is { } worse
        )
            return new(CanaryMove.RollBack, $"the wait for {lacks} timed out, and {worse}");

        // A version that flags nothing has no precision, and must not pass for that reason.
        if (
            comparisons.Count == 0
            && policy is { MaxQualityDrop: not null, QualityMetric: not null }
            && evidence is { StableQuality.Outcomes: > 0, CandidateQuality.Outcomes: > 0 }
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
                && mine > ratio * old
            )
                return $"latency at percentile {policy.LatencyPercentile:0.###} is {mine * 1e3:0.###} ms, more than {ratio} times the old version's {old * 1e3:0.###} ms";
        }
        return Quality(policy, evidence);
    }

    private static string? Quality(CanaryPolicy policy, CanaryEvidence evidence) =>
        Decisive(policy, evidence) is { IsSignificant: true } quality
            ? quality.FindBreach(policy.MaxQualityDrop)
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
