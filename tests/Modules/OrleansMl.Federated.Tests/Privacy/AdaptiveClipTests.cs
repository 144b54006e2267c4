using OrleansMl.Contracts;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Privacy;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Tests.Privacy;

public sealed class AdaptiveClipTests
{
    [Theory]
    [InlineData(1e-4)]
    [InlineData(1e5)]
    public void The_clip_norm_converges_to_the_median_norm_from_far_below_and_far_above(double clip)
    {
        // Norms whose median is 2; a hundred devices a round, their count with the default noise.
        const int devices = 100;
        var random = new Random(5);
        var noise = new DiscreteGaussian(new SeededBytes(5));
        var late = new List<double>();
        for (var round = 0; round < 500; round++)
        {
            var fitted = new long[1];
            for (var i = 0; i < devices; i++)
                if (2 * Math.Exp(random.NextDouble() * 2 - 1) <= clip)
                    fitted[0]++;
            noise.Add(fitted, AdaptiveClip.DefaultCountNoise(devices));
            clip = AdaptiveClip.Next(clip, fitted[0] / (double)devices, quantile: 0.5, rate: 0.2);
            if (round >= 300)
                late.Add(clip);
        }
        Assert.InRange(late.Average(), 1.9, 2.1);
        Assert.InRange(late.Min(), 1.5, 2);
        Assert.InRange(late.Max(), 2, 2.6);
    }

    [Fact]
    public void Too_little_count_noise_is_rejected_with_the_key_and_its_default()
    {
        var spec = FederatedDocument
            .Parse(
                """
                name: phones
                model: { start: fashion }
                stop: { rounds: 5 }
                privacy: { type: central, epsilon: 8, noise: 1.0107, adaptive: { quantile: 0.5 } }
                """
            )
            .Resolve(null, null, "");

        var error = Assert.Throws<InvalidInputException>(() => FederatedPlanner.FindNoise(spec));

        Assert.Equal(
            "federated job 'phones', privacy.adaptive.count_noise: expected more than 0.506 (half of privacy.noise), got 0.5. The default is cohort.size / 20. Set a higher count_noise, or raise cohort.size.",
            error.Message
        );
    }

    [Fact]
    public void The_update_noise_compensates_for_the_privacy_cost_of_the_counts()
    {
        // Both together: z⁻² = z_Δ⁻² + (2σ)⁻².
        var updates = AdaptiveClip.DeltaNoise(1.1, 5);
        Assert.True(updates > 1.1);
        Assert.Equal(1 / (1.1 * 1.1), 1 / (updates * updates) + 0.01, 1e-12);
        Assert.Throws<ArgumentOutOfRangeException>(() => AdaptiveClip.DeltaNoise(1.1, 0.55));
    }
}
