using OrleansMl.Core.Privacy;
using OrleansMl.Federated.Core.Privacy;

namespace OrleansMl.Federated.Tests.Privacy;

public sealed class PrivacyAccountantTests
{
    /// <summary>
    /// Noise, rate, steps, δ, and the ε that Google's dp-accounting 0.6.0 (github.com/google/differential-privacy, python/dp_accounting) gives for the
    /// Poisson-sampled Gaussian: its RdpAccountant with the orders of this one, and its PLDAccountant with its defaults.
    /// </summary>
    [Theory]
    [InlineData(0.6, 0.01, 1_000, 1e-05, 8.6804, 7.4336)]
    [InlineData(0.8, 0.001, 10_000, 1e-06, 1.7036, 0.94732)]
    [InlineData(1.0, 0.01, 1_000, 1e-05, 2.1014, 1.8282)]
    [InlineData(1.0, 0.1, 100, 1e-05, 7.9039, 7.0466)]
    [InlineData(1.1, 0.00417, 3_600, 1e-05, 1.2664, 1.1195)]
    [InlineData(1.3, 0.00417, 3_600, 1e-05, 0.94298, 0.85378)]
    [InlineData(2.0, 0.05, 1_000, 1e-06, 4.4755, 4.1626)]
    [InlineData(4.0, 0.01, 10_000, 1e-05, 1.0355, 0.947)]
    [InlineData(1.0, 1.0, 1, 1e-05, 4.7285, 4.3772)]
    [InlineData(5.0, 1.0, 100, 1e-06, 11.689, 10.997)]
    [InlineData(0.5, 0.0001, 1_000, 1e-08, 4.3197, 2.7639)]
    [InlineData(8.0, 0.5, 2_000, 1e-06, 17.787, 16.697)]
    public void Both_accountants_agree_with_the_published_ones_to_one_per_cent(
        double noise,
        double rate,
        long steps,
        double delta,
        double rdp,
        double pld
    )
    {
        Assert.Equal(1, RdpAccountant.Empty.Add(noise, rate, steps).Epsilon(delta) / rdp, 0.01);
        Assert.Equal(1, PldAccountant.Empty.Add(noise, rate, steps).Epsilon(delta) / pld, 0.01);
    }

    /// <summary>The expected value is the exact ε of one Gaussian mechanism with noise 1 / √2,500.</summary>
    [Fact]
    public void A_very_large_privacy_loss_is_not_reported_as_zero() =>
        Assert.Equal(1_486.7, PldAccountant.Empty.Add(1, 1, 2_500).Epsilon(1e-6), 1.0);

    [Theory]
    [InlineData(PrivacyAccountants.Rdp)]
    [InlineData(PrivacyAccountants.Pld)]
    public void Rounds_compose_in_any_grouping_and_order(string name)
    {
        var none = PrivacyAccountants.Create(name);
        var once = none.Add(1, 0.01, 500).Add(2, 0.1, 50);
        var many = none;
        for (var i = 0; i < 5; i++)
            many = many.Add(2, 0.1, 10).Add(1, 0.01, 100);
        Assert.Equal(once.Epsilon(1e-6), many.Epsilon(1e-6), 1e-6);
        Assert.True(once.Epsilon(1e-6) > none.Add(1, 0.01, 500).Epsilon(1e-6));
    }

    [Theory]
    [InlineData(PrivacyAccountants.Rdp)]
    [InlineData(PrivacyAccountants.Pld)]
    public void Zero_rounds_cost_nothing_and_zero_noise_gives_no_privacy(string name)
    {
        var none = PrivacyAccountants.Create(name);
        Assert.Equal(0, none.Epsilon(1e-6));
        Assert.Equal(0, none.Add(1, 0.5, 0).Epsilon(1e-6));
        Assert.Equal(double.PositiveInfinity, none.Add(1, 0.5, 10).Add(0, 0.5, 1).Epsilon(1e-6));
    }

    [Theory]
    [InlineData(-1, 0.5, 1)]
    [InlineData(double.NaN, 0.5, 1)]
    [InlineData(1, 0, 1)]
    [InlineData(1, 1.1, 1)]
    [InlineData(1, 0.5, -1)]
    public void Numbers_outside_their_range_are_rejected(double noise, double rate, long steps)
    {
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            RdpAccountant.Empty.Add(noise, rate, steps)
        );
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            PldAccountant.Empty.Add(noise, rate, steps)
        );
    }

    [Fact]
    public void An_unknown_accountant_is_named() =>
        Assert.Contains(
            "'gdp'",
            Assert.Throws<ArgumentException>(() => PrivacyAccountants.Create("gdp")).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(PrivacyAccountants.Rdp, 8, 0.01, 1_000)]
    [InlineData(PrivacyAccountants.Rdp, 0.5, 1, 200)]
    [InlineData(PrivacyAccountants.Pld, 2, 0.05, 300)]
    public void Calibrated_noise_meets_the_budget_and_slightly_less_does_not(
        string name,
        double epsilon,
        double rate,
        long rounds
    )
    {
        var noise = NoiseCalibration.FindNoise(name, epsilon, 1e-6, rate, rounds);
        double Spent(double z) =>
            PrivacyAccountants.Create(name).Add(z, rate, rounds).Epsilon(1e-6);
        Assert.InRange(Spent(noise), 0.98 * epsilon, epsilon);
        Assert.True(Spent(noise * 0.995) > epsilon);
    }

    [Theory]
    [InlineData(PrivacyAccountants.Rdp, 40)]
    [InlineData(PrivacyAccountants.Pld, 3)]
    public void Calibration_finds_the_noise_of_a_plain_bisection_with_half_the_evaluations(
        string name,
        int budgets
    )
    {
        var random = new Random(3);
        var (guessed, plain) = (0, 0);
        for (var i = 0; i < budgets; i++)
        {
            var (epsilon, rate) = (Between(0.1, 10), Between(0.001, 1));
            var steps = (long)(Between(1, 100) / rate);
            double Spent(double noise, ref int count)
            {
                count++;
                return PrivacyAccountants.Create(name).Add(noise, rate, steps).Epsilon(1e-5);
            }

            var start =
                name == PrivacyAccountants.Rdp
                    ? 1
                    : NoiseCalibration.FindNoise(
                        PrivacyAccountants.Rdp,
                        epsilon,
                        1e-5,
                        rate,
                        steps
                    );
            Assert.Equal(
                Bisect(start, noise => Spent(noise, ref plain) <= epsilon),
                NoiseCalibration.Search(start, epsilon, noise => Spent(noise, ref guessed))
            );
        }

        Assert.InRange(guessed, budgets, plain / 2);

        double Between(double min, double max) => min * Math.Pow(max / min, random.NextDouble());

        static double Bisect(double high, Func<double, bool> suffices)
        {
            while (!suffices(high))
                high *= 2;
            var low = high * 0.8;
            while (suffices(low))
                (low, high) = (low * 0.8, low);
            while (high > low * 1.001)
            {
                var middle = Math.Sqrt(low * high);
                (low, high) = suffices(middle) ? (low, middle) : (middle, high);
            }
            return high;
        }
    }

    [Fact]
    public void Calibration_ends_at_the_limits_of_its_range()
    {
        Assert.InRange(
            NoiseCalibration.FindNoise(PrivacyAccountants.Rdp, 1e6, 1e-5, 1, 1),
            0.04,
            0.05
        );
        Assert.Throws<ArgumentException>(() =>
            NoiseCalibration.FindNoise(PrivacyAccountants.Pld, 1e-4, 1e-9, 1, 1_000)
        );
    }

    [Fact]
    public void A_devices_budget_adds_up_over_jobs()
    {
        // ρ = 1 / 2z².
        Assert.Equal(0.3, 10 * DeviceBudget.Rho(5) + 20 * DeviceBudget.Rho(10), 1e-12);
    }
}
