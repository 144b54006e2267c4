using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class SharedNoiseTests
{
    [Theory]
    // The quorum of 80 supplies the full noise; if 5% of 130 collude, the other 74 do.
    [InlineData(0, 80)]
    [InlineData(0.05, 74)]
    public void The_minimum_number_of_honest_updates_carries_the_full_noise(
        double adversaries,
        int honest
    )
    {
        var part = SharedNoise.PartOf(Spec(PrivacyKind.Central, adversaries));

        Assert.Equal(1.1, part * Math.Sqrt(honest), 1e-12);
    }

    [Fact]
    public void With_local_privacy_a_device_adds_all_of_its_own_noise_and_none_of_the_servers()
    {
        Assert.Equal(1.1, SharedNoise.PartOf(Spec(PrivacyKind.Local)));
        Assert.Equal(0, SharedNoise.PartOf(Spec(PrivacyKind.Central) with { Secure = null }));
        Assert.Equal(0, SharedNoise.PartOf(Spec(PrivacyKind.Central) with { Privacy = null }));
    }

    [Fact]
    public void Noise_that_could_leave_the_ring_is_rejected()
    {
        var spec = Spec(PrivacyKind.Central);
        SharedNoise.CheckRing(spec, 100_000);
        var loud = spec with { Privacy = spec.Privacy! with { Noise = 50_000 } };

        var error = Assert.Throws<InvalidInputException>(() =>
            SharedNoise.CheckRing(loud, 100_000)
        );

        Assert.Contains("secure.ring_bits", error.Message, StringComparison.Ordinal);
        SharedNoise.CheckRing(loud with { Secure = loud.Secure! with { RingBits = 64 } }, 100_000);
    }

    private static FederatedSpec Spec(PrivacyKind kind, double adversaries = 0.05) =>
        new()
        {
            Config = "",
            Name = "phones",
            Model = new FederatedModel { RegisterAs = "phones" },
            Cohort = new CohortSpec { Size = 100, Quorum = 80 },
            Stop = new StoppingSpec { Rounds = 1 },
            Privacy = new PrivacySpec
            {
                Type = kind,
                Epsilon = 8,
                Noise = 1.1,
            },
            Secure = new SecureSpec { Adversaries = adversaries },
        };
}
