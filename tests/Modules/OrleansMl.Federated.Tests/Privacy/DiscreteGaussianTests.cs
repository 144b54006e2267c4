using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Tests.Privacy;

public sealed class DiscreteGaussianTests
{
    /// <summary>Chi-squared over the values of which at least ten are expected; passes its mean by six deviations once in 10^8 or so.</summary>
    [Theory]
    [InlineData(0.3)]
    [InlineData(1)]
    [InlineData(2.7)]
    [InlineData(20)]
    public void Small_deviations_have_exactly_the_distributions_frequencies(double deviation)
    {
        const int draws = 400_000;
        var noise = new long[draws];
        new DiscreteGaussian(new SeededBytes(1)).Add(noise, deviation);

        var reach = (int)(12 * deviation) + 3;
        double Weight(long n) => Math.Exp(-n * n / (2 * deviation * deviation));
        var all = Enumerable.Range(-reach, 2 * reach + 1).Sum(n => Weight(n));
        var counts = noise.CountBy(n => n).ToDictionary();
        double statistic = 0;
        var degrees = -1;
        for (var n = -reach; n <= reach; n++)
        {
            var expected = draws * Weight(n) / all;
            if (expected < 10)
                continue;
            var difference = counts.GetValueOrDefault(n) - expected;
            statistic += difference * difference / expected;
            degrees++;
        }
        Assert.True(degrees > 0);
        Assert.True(
            statistic < degrees + 6 * Math.Sqrt(2 * degrees) + 10,
            $"{statistic} with {degrees} degrees of freedom"
        );
    }

    [Theory]
    [InlineData(1e3)]
    [InlineData(3.7e9)]
    [InlineData(1L << 56)]
    public void Large_deviations_have_the_moments_and_the_shape_of_a_normal_distribution(
        double deviation
    )
    {
        const int draws = 400_000;
        var noise = new long[draws];
        new DiscreteGaussian(new SeededBytes(2)).Add(noise, deviation);
        var scaled = noise.Select(n => n / deviation).ToArray();

        // Five deviations of each estimate.
        var limit = 5 / Math.Sqrt(draws);
        Assert.InRange(scaled.Average(), -limit, limit);
        Assert.InRange(scaled.Average(x => x * x) - 1, -limit * Math.Sqrt(2), limit * Math.Sqrt(2));
        Assert.InRange(
            scaled.Average(x => x * x * x),
            -limit * Math.Sqrt(15),
            limit * Math.Sqrt(15)
        );
        Assert.InRange(scaled.Average(x => x * x * x * x) - 3, -limit * 10, limit * 10);
        // The normal distribution's quartiles.
        var inner = scaled.Count(x => Math.Abs(x) < 0.674489750196);
        Assert.InRange(inner / (double)draws - 0.5, -limit / 2, limit / 2);
    }

    [Fact]
    public void The_exact_integer_test_agrees_with_the_estimate()
    {
        // A margin of 1 forces exact arithmetic for every decision. Both read the same bits, so both must draw the same noise.
        foreach (var deviation in new[] { 0.4, 3.3, 12_345.678, 9e12 })
        {
            var estimated = new long[3_000];
            var exact = new long[3_000];
            new DiscreteGaussian(new SeededBytes(3)).Add(estimated, deviation);
            new DiscreteGaussian(new SeededBytes(3), doubt: 1).Add(exact, deviation);
            Assert.Equal(exact, estimated);
        }
    }

    [Fact]
    public void Noise_is_added_to_the_existing_values()
    {
        var sums = new long[] { 1_000_000, -1_000_000 };
        new DiscreteGaussian().Add(sums, 2);
        Assert.InRange(sums[0], 999_900, 1_000_100);
        Assert.InRange(sums[1], -1_000_100, -999_900);
    }

    [Fact]
    public void Noise_cannot_be_reproduced_from_a_seed_outside_tests()
    {
        var first = new long[100];
        var second = new long[100];
        new DiscreteGaussian().Add(first, 1e6);
        new DiscreteGaussian().Add(second, 1e6);
        Assert.NotEqual(first, second);

        // Other assemblies cannot supply a random source, and production has only the system's.
        Assert.True(typeof(IRandomBytes).IsNotPublic);
        Assert.Equal(
            [typeof(SystemRandomBytes)],
            typeof(IRandomBytes)
                .Assembly.GetTypes()
                .Where(type => type.IsClass && type.IsAssignableTo(typeof(IRandomBytes)))
        );
        Assert.Equal(
            [0],
            typeof(DiscreteGaussian).GetConstructors().Select(made => made.GetParameters().Length)
        );
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(double.NaN)]
    [InlineData(1e18)]
    public void A_deviation_outside_its_range_is_rejected(double deviation) =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            new DiscreteGaussian().Add(new long[1], deviation)
        );

    [Fact]
    public void The_deviation_allows_for_rounding()
    {
        // Clip 0.5 in units of 2^-10: 512; 400 elements, each off by half a unit: 10 more.
        Assert.Equal(1.1 * 522, DiscreteGaussian.Deviation(1.1, 0.5, 10, 400), 1e-9);
    }
}
