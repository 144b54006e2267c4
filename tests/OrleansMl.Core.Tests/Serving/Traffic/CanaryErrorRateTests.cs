using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Traffic;

namespace OrleansMl.Core.Tests.Serving.Traffic;

/// <summary>Runs whole rollouts, with a verdict after every few requests.</summary>
public sealed class CanaryErrorRateTests
{
    private const int Rollouts = 200;
    private const int RequestsPerLook = 20;

    private static readonly CanaryPolicy Policy = new()
    {
        Version = "2",
        Steps = [0.1, 0.5, 1],
        HoldSeconds = 0,
        MinRequests = 100,
        MaxLatencyRatio = null,
        MaxQualityDrop = 0.02,
    };

    [Theory]
    [InlineData(0, null, 0, 0.05)]
    [InlineData(0, 300.0, 0, 0.05)]
    [InlineData(0.06, null, 0.95, 1)]
    public void Copies_are_promoted_and_versions_with_three_times_the_allowed_drop_are_not(
        double drop,
        double? maxWait,
        double low,
        double high
    )
    {
        var rolledBack = CountRollbacks(
            Policy with
            {
                MaxWaitSeconds = maxWait,
            },
            (random, request, _, isCandidate) =>
                random.NextDouble()
                < 0.75 + (0.15 * Math.Sin(request / 300.0)) - (isCandidate ? drop : 0)
                    ? 1
                    : 0
        );

        Assert.InRange(rolledBack, low * Rollouts, high * Rollouts);
    }

    [Theory]
    [InlineData(0, 0, 0.05)]
    [InlineData(60, 0.95, 1)]
    public void A_first_step_at_night_does_not_favor_the_old_version(
        double drop,
        double low,
        double high
    )
    {
        var rolledBack = CountRollbacks(
            Policy with
            {
                MaxQualityDrop = 20,
            },
            (random, _, step, isCandidate) =>
                (random.NextDouble() * (step == 0 ? -20 : -160)) - (isCandidate ? drop : 0)
        );

        Assert.InRange(rolledBack, low * Rollouts, high * Rollouts);
    }

    private static int CountRollbacks(
        CanaryPolicy policy,
        Func<Random, int, int, bool, double> outcome
    ) =>
        Enumerable
            .Range(0, Rollouts)
            .Count(seed => Run(policy, new Random(seed), outcome) is CanaryMove.RollBack);

    /// <summary>Sends one request a second.</summary>
    private static CanaryMove Run(
        CanaryPolicy policy,
        Random random,
        Func<Random, int, int, bool, double> outcome
    )
    {
        Dictionary<(int Step, bool IsCandidate), SampleSummary> arms = [];
        var status = new CanaryStatus
        {
            Phase = CanaryPhase.Running,
            Stable = 1,
            Candidate = 2,
            Step = 0,
            Share = policy.Steps[0],
            Since = DateTimeOffset.UnixEpoch,
        };
        for (var request = 1; ; request++)
        {
            var key = (status.Step, IsCandidate: random.NextDouble() < status.Share);
            arms[key] = arms.GetValueOrDefault(key)
                .Add(outcome(random, request, key.Step, key.IsCandidate));
            if (request % RequestsPerLook != 0)
                continue;

            var now = DateTimeOffset.UnixEpoch.AddSeconds(request);
            var evidence = new CanaryEvidence(
                new() { Version = 1 },
                new() { Version = 2, Requests = arms.GetValueOrDefault((status.Step, true)).Count },
                new() { Version = 1 },
                new() { Version = 2 },
                Aliased: 1
            )
            {
                Steps =
                [
                    .. arms.Select(arm => new StepEvidence(
                        arm.Key.Step,
                        arm.Key.IsCandidate,
                        arm.Value,
                        null
                    )),
                ],
            };
            var move = CanaryRules.Evaluate(policy, status, evidence, now).Move;
            if (move is CanaryMove.Advance)
                status = status with
                {
                    Step = status.Step + 1,
                    Share = policy.Steps[status.Step + 1],
                    Since = now,
                };
            else if (move is not CanaryMove.Hold)
                return move;
        }
    }
}
