using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Tests.Rounds.Codecs;

public sealed class QuantizedCodecTests
{
    public static TheoryData<int> Bits { get; } = [8, 4];

    [Theory]
    [MemberData(nameof(Bits))]
    public void No_value_is_off_by_more_than_a_level_of_its_block(int bits)
    {
        var layout = EncodedUpdate.Layout(2_500, 1_025);
        var delta = EncodedUpdate.Values(layout.Elements, 1);

        using var file = EncodedUpdate.Send(Codec(bits), layout, delta);

        var sent = EncodedUpdate.Read(file);
        int[] blocks = [0, 1_024, 2_048, 2_500, 3_524, 3_525];
        for (var block = 1; block < blocks.Length; block++)
        {
            var places = Enumerable.Range(blocks[block - 1], blocks[block] - blocks[block - 1]);
            var level = places.Max(i => Math.Abs(delta[i])) / ((1 << (bits - 1)) - 1);
            Assert.All(places, i =>
                Assert.InRange(Math.Abs(sent[i] - delta[i]), 0, level * 1.0001f)
            );
        }
    }

    [Theory]
    [MemberData(nameof(Bits))]
    public void The_mean_over_many_devices_is_right(int bits)
    {
        const int devices = 4_000;
        var layout = EncodedUpdate.Layout(50);
        var delta = EncodedUpdate.Values(50, 2);
        var sums = new double[50];

        for (var device = 0; device < devices; device++)
        {
            using var file = EncodedUpdate.Send(
                Codec(bits),
                layout,
                delta,
                seed: (ulong)device * 7919
            );
            var sent = EncodedUpdate.Read(file);
            for (var i = 0; i < sums.Length; i++)
                sums[i] += sent[i];
        }

        // A value's deviation is at most half a level: five standard errors.
        var level = delta.Max(Math.Abs) / ((1 << (bits - 1)) - 1);
        for (var i = 0; i < sums.Length; i++)
            Assert.Equal(delta[i], sums[i] / devices, 5 * 0.5 * level / Math.Sqrt(devices));
    }

    [Fact]
    public void The_file_is_a_quarter_and_an_eighth_of_the_floats()
    {
        var layout = EncodedUpdate.Layout(1_000_000);

        Assert.InRange(Bytes(QuantizedCodec.Int8), 1_000_000, 1_010_000);
        Assert.InRange(Bytes(QuantizedCodec.Int4), 500_000, 510_000);

        long Bytes(QuantizedCodec codec) => codec.Describe(layout).Sum(static a => a.Bytes);
    }

    private static QuantizedCodec Codec(int bits) =>
        bits == 8 ? QuantizedCodec.Int8 : QuantizedCodec.Int4;
}
