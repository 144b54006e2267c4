using OrleansMl.Core.Federated.Selection;

namespace OrleansMl.Core.Tests.Federated;

public sealed class PacingTests
{
    [Fact]
    public void A_few_devices_return_when_the_next_round_opens()
    {
        foreach (var draw in new[] { 0, 0.5, 0.999 })
            Assert.InRange(Pacing.RetryAfterSeconds(10, 10, 60, 25, draw), 25, 31);
        Assert.InRange(Pacing.RetryAfterSeconds(10, 10, 60, -5, 0.5), 0.05, 6);
    }

    [Theory]
    [InlineData(1_000_000, 100, 60)]
    [InlineData(100_000, 1000, 600)]
    public void Many_devices_are_paced_to_twice_the_cohort_size_per_period(
        long population,
        int target,
        double period
    )
    {
        const int Draws = 1000;
        // By renewal theory devices check in once in a mean wait, whatever the waits' distribution.
        var mean = Enumerable
            .Range(0, Draws)
            .Average(i =>
                Pacing.RetryAfterSeconds(population, target, period, 10, (i + 0.5) / Draws)
            );

        // A day is the longest wait.
        if (mean < 50_000)
            Assert.Equal(2 * target, population * period / mean, 0.01 * target);
        else
            Assert.InRange(mean, 50_000, 86_400);
    }
}
