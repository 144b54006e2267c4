using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class MaskStreamTests
{
    private static readonly MaskKey Zero = new(new byte[32], Subtract: false);

    [Fact]
    public void The_stream_is_that_of_AES_256_in_counter_mode_from_zero()
    {
        // AES-256 of a zero key: of the counters 0 and 1, as any implementation gives them (the first is in NIST's known-answer tests).
        var ring = new uint[8];
        MaskStream.Add([Zero], 0, ring.AsSpan());
        Assert.Equal(
            "DC95C078A2408989AD48A21492842087530F8AFBC74536B9A963B4F1C4CB738B",
            Convert.ToHexString(System.Runtime.InteropServices.MemoryMarshal.AsBytes(ring.AsSpan()))
        );
    }

    [Theory]
    [InlineData(4)]
    [InlineData(65_536)]
    [InlineData(131_076)]
    public void A_window_at_any_offset_matches_the_stream(int offset)
    {
        var whole = new uint[200_001];
        MaskStream.Add([Zero], 0, whole.AsSpan());
        var window = new uint[1_001];
        MaskStream.Add([Zero], offset, window.AsSpan());
        Assert.Equal(whole[offset..(offset + 1_001)], window);

        var wide = new ulong[100_000];
        MaskStream.Add([Zero], 0, wide.AsSpan());
        Assert.Equal(whole[offset] | ((ulong)whole[offset + 1] << 32), wide[offset / 2]);
    }

    [Fact]
    public void A_mask_that_one_device_adds_cancels_when_the_other_subtracts_it()
    {
        var ring = new ulong[70_000];
        ring[69_999] = 17;
        MaskStream.Add([Zero], 0, ring.AsSpan());
        Assert.NotEqual(17UL, ring[69_999]);
        MaskStream.Add([Zero with { Subtract = true }], 0, ring.AsSpan());
        Assert.Equal(17UL, ring[69_999]);
        Assert.Equal(0UL, ring[0]);
    }

    [Fact]
    public void An_offset_within_a_block_is_rejected() =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            MaskStream.Add([Zero], 3, new uint[4].AsSpan())
        );
}
