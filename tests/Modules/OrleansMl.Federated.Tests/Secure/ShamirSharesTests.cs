using CsCheck;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class ShamirSharesTests
{
    [Fact]
    public void Any_threshold_of_shares_gives_the_secret_back_and_one_less_does_not() =>
        Gen.Select(Gen.Int[2, 40], Gen.Int[0, 39], Gen.Int)
            .Seeded()
            .Sample(
                (holders, more, seed) =>
                {
                    var threshold = 2 + more % (holders - 1);
                    var random = new Random(seed);
                    var secret = Bytes(random, 32);
                    var shares = new byte[holders * 32];
                    ShamirShares.Split(
                        secret,
                        threshold,
                        Bytes(random, ShamirShares.CoefficientBytes(threshold)),
                        shares
                    );
                    var chosen = Enumerable.Range(0, holders).ToArray();
                    random.Shuffle(chosen);

                    Assert.Equal(secret, Join(chosen[..threshold], shares));
                    Assert.Equal(secret, Join(chosen, shares));
                    Assert.NotEqual(secret, Join(chosen[..(threshold - 1)], shares));
                }
            );

    [Fact]
    public void A_share_is_the_polynomials_value_in_the_field()
    {
        // f(x) = 5 + 0x8000·x at x = 2: 0x8000·2 = 0x10000, which is 0x100B modulo the field's polynomial.
        var secret = new byte[32];
        secret[0] = 5;
        var coefficients = new byte[32];
        coefficients[1] = 0x80;
        var shares = new byte[64];
        ShamirShares.Split(secret, 2, coefficients, shares);
        Assert.Equal([5, 0x80], shares[..2]);
        Assert.Equal([0x0B ^ 5, 0x10], shares[32..34]);
    }

    [Fact]
    public void The_last_element_of_the_field_holds_a_share_as_well_as_the_first()
    {
        var random = new Random(1);
        var secret = Bytes(random, 32);
        var shares = new byte[ShamirShares.MostHolders * 32];
        ShamirShares.Split(secret, 3, Bytes(random, 64), shares);
        Assert.Equal(secret, Join([65_534, 0, 40_000], shares));
    }

    [Fact]
    public void A_holder_named_twice_is_rejected() =>
        Assert.Throws<ArgumentException>(() => Join([1, 1], new byte[64]));

    private static byte[] Join(int[] holders, byte[] shares)
    {
        var secret = new byte[32];
        ShamirShares.Join(
            holders,
            holders.SelectMany(holder => shares[(holder * 32)..((holder + 1) * 32)]).ToArray(),
            secret
        );
        return secret;
    }

    private static byte[] Bytes(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}
