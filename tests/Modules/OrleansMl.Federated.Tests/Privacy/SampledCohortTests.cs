using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Configuration;

namespace OrleansMl.Federated.Tests.Privacy;

/// <summary>Readers can learn who was sampled, so a job's ε must hold for a device that was in every round.</summary>
public sealed class SampledCohortTests
{
    // The exact ε of 13 Gaussian mechanisms with noise 1.5 at δ = 10⁻⁶ solves Φ(μ/2 − ε/μ) − exp(ε) Φ(−μ/2 − ε/μ) = δ for
    // μ = √13 / 1.5 (Balle and Wang 2018, theorem 8).
    private const double ExactEpsilon = 13.7653;

    [Theory]
    [InlineData("pld", 13.78)]
    [InlineData("rdp", 14.61)]
    public void Poisson_sampling_does_not_lower_epsilon(string accountant, double atMost)
    {
        var job = Job("selection: poisson, rate: 0.1", $"noise: 1.5, accountant: {accountant}");

        var spent = FederatedPlanner.ComputePrivacySpent(job, null, 13);

        Assert.InRange(spent.Epsilon, ExactEpsilon, atMost);
    }

    [Fact]
    public void Poisson_sampling_does_not_lower_the_calibrated_noise()
    {
        var sampled = FederatedPlanner.FindNoise(Job("selection: poisson, rate: 0.1", "noise: 0"));
        var unsampled = FederatedPlanner.FindNoise(Job("selection: arrival", "noise: 0"));

        Assert.Equal(unsampled.Privacy!.Noise, sampled.Privacy!.Noise);
    }

    private static FederatedSpec Job(string cohort, string privacy) =>
        FederatedDocument
            .Parse(
                $$"""
                name: phones
                model: { start: fashion }
                cohort: { size: 20, {{cohort}} }
                privacy: { type: central, epsilon: 8, {{privacy}} }
                stop: { rounds: 13 }
                """
            )
            .Resolve(null, null, "");
}
