using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class RingQuantizerTests
{
    [Theory]
    [InlineData(32, 65_536, 100, 655)]
    [InlineData(32, 65_536, 65_535, 1)]
    [InlineData(32, 65_536, 65_536, 0)]
    [InlineData(64, 65_536, 1_000, 281_474_976_710)]
    public void The_largest_weight_is_the_last_that_can_not_overflow(
        int bits,
        int levels,
        int clients,
        long weight
    )
    {
        var quantizer = new RingQuantizer(bits, levels, 1);
        Assert.Equal(weight, quantizer.LargestWeight(clients));
        if (weight > 0)
            quantizer.Check(clients, weight);
        var error = Assert.Throws<ArgumentException>(() => quantizer.Check(clients, weight + 1));
        Assert.Contains(
            weight > 0
                ? $"the largest weight that avoids overflow is {weight}"
                : "overflows even with equal weights",
            error.Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(1f)]
    [InlineData(-1f)]
    public void The_largest_sum_that_is_allowed_keeps_its_sign(float extreme)
    {
        var quantizer = new RingQuantizer(32, 65_536, 1);
        const int clients = 100;
        var weight = quantizer.LargestWeight(clients);
        var sum = new RingSum(1, 32);
        var ring = new uint[1];
        quantizer.Quantize([extreme], weight, ring.AsSpan());
        for (var i = 0; i < clients; i++)
            sum.Add(0, BitConverter.GetBytes(ring[0]));
        var read = new long[1];
        sum.Read(0, read);
        Assert.Equal((long)extreme * 32_768 * weight * clients, read[0]);
    }

    [Fact]
    public void Noise_reduces_the_range_available_for_weights()
    {
        var quantizer = new RingQuantizer(32, 65_536, 1);
        Assert.True(quantizer.LargestWeight(100, noise: 1e7) < quantizer.LargestWeight(100));
        Assert.Equal(0, quantizer.LargestWeight(100, noise: 1e9));
    }

    [Fact]
    public void Values_are_rounded_half_to_even_and_clamped_to_the_range()
    {
        // 1,024 levels over ±2: a level is 2^-8.
        var quantizer = new RingQuantizer(32, 1_024, 2);
        Assert.Equal(8, quantizer.ScaleBits);
        var ring = new uint[6];
        quantizer.Quantize([0f, 0.5f / 256, 1.5f / 256, -2.5f / 256, 7f, -7f], 3, ring.AsSpan());
        Assert.Equal([0, 0, 6, -6, 1_536, -1_536], ring.Select(value => (int)value));
    }

    [Fact]
    public void A_jobs_settings_reach_the_group_and_the_ring()
    {
        var spec = new SecureSpec
        {
            Mode = SecureMode.Active,
            Threshold = 0.8,
            RingBits = 64,
            Levels = 1_024,
            ValueRange = 4,
        };
        var group = SecureGroup.Of(spec, "phones/1/0", 100);
        Assert.Equal(new NeighbourLimits(99, 67), group.Limits(100));
        Assert.Equal(80, group.Survivors(100));
        Assert.Equal((64, 7), (RingQuantizer.Of(spec).RingBits, RingQuantizer.Of(spec).ScaleBits));
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    public void A_value_that_is_not_finite_is_rejected(float value) =>
        Assert.Throws<ArgumentException>(() =>
            new RingQuantizer(32, 1_024, 1).Quantize([value], 1, new uint[1].AsSpan())
        );
}
