using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Tests;

public sealed class CohortLotteryTests
{
    private const int Devices = 1_000;
    private const int Draws = 2_000;

    private static readonly byte[] Key =
    [
        .. Enumerable.Range(1, CohortLottery.KeyBytes).Select(i => (byte)i),
    ];

    [Theory]
    [InlineData(0.002)]
    [InlineData(0.3)]
    public void Devices_are_drawn_independently_at_the_rate(double rate)
    {
        var lottery = new CohortLottery(Key, rate);
        var cohorts = Enumerable
            .Range(0, Draws)
            .Select(draw => lottery.ListDevices(draw, Devices))
            .ToList();

        // Dependence among a draw's devices, or among a device's draws, would change a binomial's variance.
        AssertBinomial([.. cohorts.Select(cohort => cohort.Count)], Devices, rate);
        var turns = cohorts.SelectMany(cohort => cohort).CountBy(device => device).ToDictionary();
        AssertBinomial(
            [.. Enumerable.Range(1, Devices).Select(device => turns.GetValueOrDefault(device))],
            Draws,
            rate
        );
    }

    [Fact]
    public void A_device_is_told_the_first_draw_that_lists_it()
    {
        var lottery = new CohortLottery(Key, 0.01);
        var cohorts = Enumerable
            .Range(0, 150)
            .Select(draw => lottery.ListDevices(draw, Devices))
            .ToList();

        for (var device = 1; device <= Devices; device++)
        {
            var first = cohorts.FindIndex(20, cohort => cohort.Contains(device));
            Assert.Equal(first < 0 ? null : first, lottery.FindDraw(device, 20, 149));
        }
        Assert.NotEqual(
            cohorts[0],
            new CohortLottery(new byte[CohortLottery.KeyBytes], 0.01).ListDevices(0, Devices)
        );
    }

    private static void AssertBinomial(int[] counts, int trials, double rate)
    {
        var (mean, variance) = (trials * rate, trials * rate * (1 - rate));
        Assert.Equal(mean, counts.Average(), 4 * Math.Sqrt(variance / counts.Length));
        Assert.InRange(counts.Average(count => Math.Pow(count - mean, 2)) / variance, 0.85, 1.15);
    }
}
