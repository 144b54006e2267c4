using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Tests.Serving.Traffic;

public sealed class CanaryRulesTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly CanaryPolicy Policy = new()
    {
        Version = "2",
        Steps = [0.1, 1],
        HoldSeconds = 60,
        MinRequests = 100,
        MaxErrorIncrease = 0.03,
        MaxLatencyRatio = 1.5,
        MaxQualityDrop = 0.1,
        MinFeedback = 50,
        WatchSeconds = 300,
    };

    [Theory]
    [InlineData(99, 50, 60, "minRequests")]
    [InlineData(100, 49, 60, "minFeedback")]
    [InlineData(100, 50, 59, "holdSeconds")]
    public void The_status_names_only_the_unmet_condition(
        long requests,
        long outcomes,
        int seconds,
        string unmet
    )
    {
        var traffic = new TrafficSnapshot
        {
            Model = "m",
            Experiment = 1,
            Policy = new TrafficPolicy { Canary = Policy },
            Arms =
            [
                new ArmStatistics { Version = 1, Outcomes = outcomes },
                new ArmStatistics { Version = 2, Outcomes = 50 },
            ],
            Canary = new CanaryStatus
            {
                Phase = CanaryPhase.Running,
                Stable = 1,
                Candidate = 2,
                Step = 0,
                Share = 0.1,
                Since = Start,
            },
            CanaryStepRequests = requests,
        };
        string[] keys = ["minRequests", "minFeedback", "holdSeconds"];

        var text = CanaryWait.Describe(traffic, Start.AddSeconds(seconds));

        Assert.All(keys, key =>
            Assert.Equal(key == unmet, text.Contains(key, StringComparison.Ordinal))
        );
    }

    [Fact]
    public void A_step_ends_when_time_calls_and_outcomes_suffice_and_not_before()
    {
        Assert.Equal(CanaryMove.Hold, Judge(seconds: 59).Move);
        Assert.Equal(CanaryMove.Hold, Judge(requests: 99).Move);
        Assert.Equal(CanaryMove.Hold, Judge(outcomes: 49).Move);
        Assert.Equal(CanaryMove.Advance, Judge().Move);
        Assert.Equal(CanaryMove.Promote, Judge(step: 1).Move);
        Assert.Contains("100 requests", Judge().Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(6, 1.0, 1.0, "error rate 6.00 %")]
    [InlineData(4, 1.0, 1.0, "above the old version's")]
    [InlineData(0, 1.7, 1.0, "percentile")]
    [InlineData(0, 1.0, 0.5, "mean outcome")]
    public void Each_bound_crossed_rolls_back_at_once_and_says_which(
        int errors,
        double slower,
        double quality,
        string why
    )
    {
        var verdict = Judge(seconds: 1, errors: errors, slower: slower, quality: quality);

        Assert.Equal(CanaryMove.RollBack, verdict.Move);
        Assert.Contains(
            why.Replace(" %", "", StringComparison.Ordinal),
            verdict.Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_step_that_reaches_its_maximum_wait_is_evaluated_on_the_calls_received()
    {
        Assert.Equal(CanaryMove.Hold, Judge(requests: 0, seconds: 1e6).Move);
        Assert.Equal(CanaryMove.Hold, Judge(requests: 0, seconds: 99, maxWait: 100).Move);
        Assert.Equal(CanaryMove.Hold, Judge(requests: 0, seconds: 59, maxWait: 10).Move);
        Assert.Equal(CanaryMove.RollBack, Judge(requests: 4, errors: 1, maxWait: 60).Move);
        var verdict = Judge(requests: 0, seconds: 100, maxWait: 100);
        Assert.Equal(CanaryMove.Advance, verdict.Move);
        Assert.Contains(
            "0 requests, of which 0 failed, and the wait for 100 requests timed out",
            verdict.Reason
        );
    }

    [Fact]
    public void Within_the_bounds_nothing_is_rolled_back()
    {
        Assert.Equal(CanaryMove.Advance, Judge(errors: 3, slower: 1.2, quality: 0.95).Move);
    }

    [Fact]
    public void A_version_that_fails_every_call_is_not_kept_until_it_has_enough_of_them()
    {
        Assert.Equal(CanaryMove.RollBack, Judge(requests: 3, errors: 3, seconds: 1).Move);
        Assert.Equal(CanaryMove.Hold, Judge(requests: 20, errors: 1, seconds: 1).Move);
    }

    [Fact]
    public void One_failed_first_call_is_no_evidence_against_a_version_with_an_error_budget() =>
        Assert.Equal(CanaryMove.Hold, Judge(requests: 1, errors: 1, seconds: 1).Move);

    [Fact]
    public void A_version_with_no_error_budget_is_rolled_back_at_its_first_failure_and_not_before()
    {
        for (var requests = 0; requests < 100; requests++)
            Assert.Equal(
                CanaryMove.Hold,
                Judge(requests: requests, seconds: 1, maxErrorRate: 0).Move
            );
        Assert.Equal(
            CanaryMove.RollBack,
            Judge(requests: 50, errors: 1, seconds: 1, maxErrorRate: 0).Move
        );
    }

    [Fact]
    public void A_monitored_version_settles_or_is_rolled_back()
    {
        Assert.Equal(CanaryMove.Hold, Judge(phase: CanaryPhase.Watching, seconds: 299).Move);
        Assert.Equal(CanaryMove.Settle, Judge(phase: CanaryPhase.Watching, seconds: 300).Move);
        Assert.Equal(
            CanaryMove.RollBack,
            Judge(phase: CanaryPhase.Watching, seconds: 1, errors: 20).Move
        );
    }

    [Theory]
    [InlineData(CanaryPhase.Promoting)]
    [InlineData(CanaryPhase.Promoted)]
    [InlineData(CanaryPhase.RollingBack)]
    [InlineData(CanaryPhase.RolledBack)]
    public void A_finished_or_advancing_canary_is_not_evaluated(CanaryPhase phase) =>
        Assert.Equal(CanaryMove.Hold, Judge(phase: phase, errors: 100).Move);

    [Fact]
    public void A_canary_whose_own_version_gets_the_alias_ends_as_promoted() =>
        Assert.Equal(
            CanaryMove.Settle,
            Judge(phase: CanaryPhase.Running, seconds: 1, aliased: 2).Move
        );

    [Theory]
    [InlineData(CanaryPhase.Running, 3)]
    [InlineData(CanaryPhase.Watching, 1)]
    [InlineData(CanaryPhase.Watching, 0)]
    public void A_canary_yields_when_someone_else_moves_the_alias(CanaryPhase phase, int aliased)
    {
        var verdict = Judge(phase: phase, seconds: 1, errors: 100, aliased: aliased);

        Assert.Equal(CanaryMove.GiveWay, verdict.Move);
        Assert.Contains(
            "alias 'champion' was changed by something other than the canary rollout",
            verdict.Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(2.0, 50, 1, CanaryMove.RollBack)]
    [InlineData(1.2, 50, 1, CanaryMove.Hold)]
    [InlineData(1.2, 50, 60, CanaryMove.Hold)]
    [InlineData(1.4, 50, 100, CanaryMove.RollBack)]
    [InlineData(0.5, 50, 60, CanaryMove.Advance)]
    [InlineData(2.0, 5, 99, CanaryMove.Hold)]
    [InlineData(2.0, 5, 100, CanaryMove.RollBack)]
    public void Worse_ground_truth_rolls_back_if_significant_and_otherwise_holds_the_step(
        double mase,
        int count,
        int seconds,
        CanaryMove expected
    ) =>
        Assert.Equal(
            expected,
            Judge(seconds: seconds, outcomes: 0, maxWait: 100, truth: Mase(mase, count)).Move
        );

    [Fact]
    public void A_timeout_uses_the_few_outcomes_or_says_that_there_are_none()
    {
        Assert.Equal(CanaryMove.RollBack, Judge(outcomes: 5, quality: 0.2, maxWait: 60).Move);
        Assert.Equal(CanaryMove.RollBack, Judge(requests: 9, maxWait: 60, truth: Mase(2, 5)).Move);
        Assert.EndsWith(
            "quality was not tested, because the new version has no outcomes",
            Judge(outcomes: 0, maxWait: 60).Reason
        );
    }

    [Fact]
    public void A_timeout_rolls_back_if_the_ground_truth_does_not_define_the_chosen_metric() =>
        Assert.Equal(
            CanaryMove.RollBack,
            Judge(maxWait: 60, truth: Mase(1, 50) with { Metric = null }, metric: "mase").Move
        );

    private static ArmQuality Mase(double value, int count) =>
        new(
            count,
            new() { Name = "mase", Value = value },
            IsLowerBetter: true,
            new SampleSummary(count, value * count, count - 1)
        );

    private static CanaryVerdict Judge(
        CanaryPhase phase = CanaryPhase.Running,
        int step = 0,
        double seconds = 60,
        int requests = 100,
        int errors = 0,
        double slower = 1,
        double quality = 1,
        int outcomes = 50,
        int? aliased = null,
        double maxErrorRate = 0.05,
        double? maxWait = null,
        ArmQuality? truth = null,
        string? metric = null
    ) =>
        CanaryRules.Evaluate(
            Policy with
            {
                QualityMetric = metric,
                MaxErrorRate = maxErrorRate,
                MaxWaitSeconds = maxWait,
            },
            new CanaryStatus
            {
                Phase = phase,
                Stable = 1,
                Candidate = 2,
                Step = step,
                Share = Policy.Steps[step],
                Since = Start,
            },
            new CanaryEvidence(
                Arm(1, 1000, 0, 0.01),
                Arm(2, requests, errors, 0.01 * slower),
                Outcomes(1, 1000, 1),
                Outcomes(2, outcomes, quality),
                aliased ?? (phase == CanaryPhase.Watching ? 2 : 1)
            )
            {
                StableQuality = truth is null ? null : Mase(1, 100),
                CandidateQuality = truth,
            },
            Start.AddSeconds(seconds)
        );

    private static ArmTally Arm(int version, int requests, int errors, double seconds)
    {
        var latencies = new long[LatencyHistogram.Buckets];
        latencies[LatencyHistogram.Bucket(seconds)] = requests - errors;
        return new ArmTally
        {
            Version = version,
            Requests = requests,
            Errors = errors,
            Seconds = (requests - errors) * seconds,
            Latencies = latencies,
        };
    }

    private static OutcomeTally Outcomes(int version, long count, double mean) =>
        new()
        {
            Version = version,
            Count = count,
            Sum = count * mean,
            SumOfSquares = count * mean * mean,
        };
}
