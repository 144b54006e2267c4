using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class X25519AgreementTests
{
    /// <summary>RFC 7748, section 6.1.</summary>
    [Fact]
    public void Both_sides_agree_on_the_standards_example()
    {
        using var alice = Open("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a");
        using var bob = Open("5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb");
        Assert.Equal(
            "8520F0098930A754748B7DDCB43EF75A0DBF3A0D26381AF4EBA4A98EAA9B4E6A",
            Convert.ToHexString(alice.PublicKey.Span)
        );
        const string secret = "4A5D9D5BA4CE2DE1728E3BF480350F25E07E21C947D19E3376F09B3C1E161742";
        Assert.Equal(secret, Convert.ToHexString(alice.Agree(bob.PublicKey.Span)));
        Assert.Equal(secret, Convert.ToHexString(bob.Agree(alice.PublicKey.Span)));
    }

    [Fact]
    public void A_key_of_another_length_is_rejected()
    {
        using var key = Open(new string('a', 64));
        Assert.Throws<InvalidDataException>(() => key.Agree(new byte[31]));
    }

    private static IAgreementKey Open(string hex) =>
        X25519Agreement.Instance.Open(Convert.FromHexString(hex));
}
