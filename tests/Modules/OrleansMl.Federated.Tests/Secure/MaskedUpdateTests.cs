using System.Runtime.InteropServices;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Tests.Secure;

public sealed class MaskedUpdateTests
{
    private static readonly UpdateLayout Layout = UpdateLayout.Of([
        new ParameterSpec("w", [300, 300], true),
        new ParameterSpec("b", [7], true),
    ]);

    [Theory]
    [InlineData(32)]
    [InlineData(64)]
    public void A_devices_masked_update_is_summed_over_all_windows(int ringBits)
    {
        var elements = MaskedUpdate.ElementsOf(Layout, Float32Codec.Instance);
        Assert.Equal(90_008, elements);
        var ring = new byte[elements * ringBits / 8];
        new Random(1).NextBytes(ring);
        var file = MaskedUpdate.Write(ring, ringBits);
        using var update = MaskedUpdate.Open(file, elements, ringBits);
        var (ours, direct) = (new RingSum(elements, ringBits), new RingSum(elements, ringBits));

        update.AddTo(ours);
        update.AddTo(ours);
        direct.Add(0, ring);
        direct.Add(0, ring);

        Assert.Equal(Read(direct), Read(ours));
    }

    [Fact]
    public void With_a_random_mask_an_update_has_the_sampled_positions_and_its_weight()
    {
        Assert.Equal(9_002, MaskedUpdate.ElementsOf(Layout, new RandomMaskCodec(0.1, seed: 3)));
    }

    [Fact]
    public void A_file_with_values_beyond_the_ring_or_in_another_format_is_rejected()
    {
        var values = MemoryMarshal.AsBytes<int>([1, 2, 3]).ToArray();

        Assert.Contains("'ring' I32 [3]", Rejected(Of("ring", SafetensorsType.I32, []), 4));
        Assert.Contains(
            "expected only 'ring' I64 [3]",
            Rejected(Of("ring", SafetensorsType.I32, []), 3, 64)
        );
        Assert.Contains("'w' I32 [3]", Rejected(Of("w", SafetensorsType.I32, []), 3));
        // Each would leak information about the device's examples.
        foreach (var key in (string[])["examples", "loss", "metric.accuracy"])
            Assert.Contains(
                $"has the metadata key '{key}'",
                Rejected(Of("ring", SafetensorsType.I32, new() { [key] = "1" }), 3)
            );
        MaskedUpdate
            .Open(Of("ring", SafetensorsType.I32, new() { ["steps"] = "5" }), 3, 32)
            .Dispose();

        byte[] Of(string name, SafetensorsType type, Dictionary<string, string> metadata)
        {
            var builder = new SafetensorsBuilder();
            values.CopyTo(builder.Add(name, type, [3]));
            return builder.ToBytes(metadata);
        }
    }

    private static string Rejected(byte[] file, long elements, int ringBits = 32) =>
        Assert
            .Throws<InvalidDataException>(() => MaskedUpdate.Open(file, elements, ringBits))
            .Message;

    private static long[] Read(RingSum sum)
    {
        var values = new long[sum.Elements];
        sum.Read(0, values);
        return values;
    }
}
