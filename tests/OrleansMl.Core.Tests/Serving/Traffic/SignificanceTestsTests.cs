using CsCheck;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Tests.Serving.Traffic;

public sealed class SignificanceTestsTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(0.3, 0.764177156)]
    [InlineData(1.96, 0.0499957903)]
    [InlineData(3, 0.0026997961)]
    [InlineData(6, 1.97317529e-9)]
    public void The_normal_tail_has_its_known_values(double z, double tail)
    {
        Assert.Equal(1, SpecialFunctions.TwoSidedNormal(z) / tail, 1e-7);
        Assert.Equal(
            SpecialFunctions.TwoSidedNormal(z),
            SpecialFunctions.TwoSidedNormal(-z),
            1e-15
        );
    }

    [Fact]
    public void Students_tail_has_its_closed_forms_of_one_and_two_degrees_and_the_normal_as_its_limit() =>
        Gen.Double[0.001, 20]
            .Seeded()
            .Sample(t =>
            {
                Assert.Equal(
                    1 - (2 / Math.PI * Math.Atan(t)),
                    SpecialFunctions.TwoSidedStudent(t, 1),
                    1e-10
                );
                Assert.Equal(
                    1 - (t / Math.Sqrt(2 + (t * t))),
                    SpecialFunctions.TwoSidedStudent(t, 2),
                    1e-10
                );
                Assert.Equal(
                    SpecialFunctions.TwoSidedNormal(t),
                    SpecialFunctions.TwoSidedStudent(t, 1e7),
                    1e-6
                );
            });

    [Fact]
    public void Quantiles_undo_tails() =>
        Gen.Double[1e-6, 0.99]
            .Seeded()
            .Sample(p =>
            {
                var z = SpecialFunctions.Quantile(SpecialFunctions.TwoSidedNormal, p);
                Assert.Equal(p, SpecialFunctions.TwoSidedNormal(z), 1e-9);
            });

    // The bounds are those of statsmodels' confint_proportions_2indep with method="newcomb".
    [Theory]
    [InlineData(48, 80, 56, 70, 0.0524, 0.3339)]
    [InlineData(0, 29, 5, 56, -0.0381, 0.1926)]
    [InlineData(0, 20, 0, 10, -0.1611, 0.2775)]
    [InlineData(0, 20, 10, 10, 0.6791, 1)]
    public void The_interval_of_two_rates_stays_wide_when_a_rate_is_0_or_1(
        int baselineErrors,
        int baselineCount,
        int errors,
        int count,
        double low,
        double high
    )
    {
        var found = SignificanceTests.Proportions(
            "error_rate",
            SampleSummary.OfSums(baselineCount, baselineErrors, baselineErrors),
            SampleSummary.OfSums(count, errors, errors),
            0.95
        );

        Assert.Equal(low, found.Low, 1e-4);
        Assert.Equal(high, found.High, 1e-4);
    }

    [Fact]
    public void The_test_of_two_proportions_matches_manual_calculation()
    {
        // 20 of 100 and 35 of 100: pooled 0.275, z = 0.15 / sqrt(0.275 · 0.725 · 0.02).
        var found = SignificanceTests.Proportions(
            "outcome",
            SampleSummary.OfSums(100, 20, 20),
            SampleSummary.OfSums(100, 35, 35),
            0.95
        );

        Assert.Equal(0.15 / Math.Sqrt(0.275 * 0.725 * 0.02), found.Statistic, 1e-12);
        Assert.Equal(0.15, found.Difference, 1e-12);
        Assert.InRange(found.PValue, 0.017, 0.018);
        Assert.False(found.Significant);
    }

    [Fact]
    public void Welch_uses_each_samples_own_variance_and_degrees()
    {
        double[] a = [27.5, 21.0, 19.0, 23.6, 17.0];
        double[] b = [27.1, 22.0, 20.8];

        var found = SignificanceTests.Means("latency_seconds", Summary(a), Summary(b), 0.95);

        var (va, vb) = (Variance(a) / 5, Variance(b) / 3);
        Assert.Equal((b.Average() - a.Average()) / Math.Sqrt(va + vb), found.Statistic, 1e-9);
        var degrees = Math.Pow(va + vb, 2) / ((va * va / 4) + (vb * vb / 2));
        Assert.Equal(
            SpecialFunctions.TwoSidedStudent(found.Statistic, degrees),
            found.PValue,
            1e-12
        );
    }

    [Fact]
    public void Repeated_peeking_keeps_the_promised_false_positive_rate()
    {
        var random = new TrafficRandom(11);
        const int Experiments = 200;
        var (sequential, classical) = (0, 0);
        for (var experiment = 0; experiment < Experiments; experiment++)
        {
            var (foundSequential, foundClassical) = (false, false);
            double[] sums = [0, 0];
            for (var n = 1; n <= 1000; n++)
            {
                sums[0] += random.NextUnit() < 0.3 ? 1 : 0;
                sums[1] += random.NextUnit() < 0.3 ? 1 : 0;
                if (n < 50 || n % 10 != 0)
                    continue;
                var found = SignificanceTests.Proportions(
                    "outcome",
                    SampleSummary.OfSums(n, sums[0], sums[0]),
                    SampleSummary.OfSums(n, sums[1], sums[1]),
                    0.95
                );
                foundSequential |= found.Significant;
                foundClassical |= found.PValue < 0.05;
            }
            sequential += foundSequential ? 1 : 0;
            classical += foundClassical ? 1 : 0;
        }
        // 5% of 200 is 10; with 100 interim looks, the fixed-horizon test has far more false positives.
        Assert.InRange(sequential, 0, 18);
        Assert.True(classical > 2 * sequential, $"{classical} against {sequential}");
    }

    [Fact]
    public void A_real_difference_is_found_by_the_sequential_test_too()
    {
        var found = SignificanceTests.Proportions(
            "outcome",
            SampleSummary.OfSums(20_000, 2_000, 2_000),
            SampleSummary.OfSums(20_000, 2_400, 2_400),
            0.95
        );

        Assert.True(found.Significant);
        Assert.True(found.AlwaysValidPValue > found.PValue);
    }

    [Fact]
    public void Observations_without_spread_are_no_evidence()
    {
        var found = SignificanceTests.Means(
            "latency_seconds",
            SampleSummary.OfSums(10, 10, 10),
            SampleSummary.OfSums(10, 20, 40),
            0.9
        );

        Assert.Equal(1, found.AlwaysValidPValue);
        Assert.False(found.Significant);
    }

    [Fact]
    public void The_binomial_tail_is_the_sum_of_its_terms() =>
        Gen.Select(Gen.Int[0, 60], Gen.Int[0, 60], Gen.Double[0, 1])
            .Seeded()
            .Sample(
                (one, other, probability) =>
                {
                    var (successes, count) = (Math.Min(one, other), Math.Max(one, other));
                    var (sum, ways) = (0.0, 1.0);
                    for (var k = 0; k <= count; k++)
                    {
                        if (k >= successes)
                            sum +=
                                ways
                                * Math.Pow(probability, k)
                                * Math.Pow(1 - probability, count - k);
                        ways *= (double)(count - k) / (k + 1);
                    }
                    Assert.Equal(
                        sum,
                        SignificanceTests.BinomialTail(successes, count, probability),
                        1e-10
                    );
                }
            );

    [Theory]
    [InlineData(0, 0, 0, 1)]
    [InlineData(0, 99, 0, 1)]
    [InlineData(1, 99, 0, 0)]
    [InlineData(99, 99, 1, 1)]
    [InlineData(1, 1, 0.05, 0.05)]
    public void The_binomial_tail_holds_at_its_edges(
        long successes,
        long count,
        double probability,
        double tail
    ) => Assert.Equal(tail, SignificanceTests.BinomialTail(successes, count, probability), 1e-12);

    private static SampleSummary Summary(double[] values) => SampleSummary.Of(values);

    private static double Variance(double[] values) =>
        values.Sum(value => Math.Pow(value - values.Average(), 2)) / (values.Length - 1);
}
