using CsCheck;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Codecs;

public sealed class WeightsDeltaTests
{
    [Fact]
    public void The_new_file_is_reconstructed_byte_for_byte() =>
        Gen.Select(Gen.Int[0, 150_000], Gen.Int, Gen.Int[0, 3])
            .Seeded()
            .Sample(
                (elements, seed, metadata) =>
                {
                    var before = Weights(elements, seed);
                    var after = Weights(elements, seed + 1, new string('x', metadata));

                    Assert.Equal(after, Apply(before, Delta(before, after)));
                },
                iter: 30
            );

    [Fact]
    public void Weights_that_changed_little_make_a_small_delta()
    {
        var values = EncodedUpdate.Values(500_000, 1);
        var before = File(values);
        var after = File([.. values.Select(static v => v * 1.0001f)]);

        Assert.InRange(Delta(before, after).Length, 0, before.Length * 0.55);
    }

    [Fact]
    public void Another_old_file_is_rejected()
    {
        var delta = Delta(Weights(100, 1), Weights(100, 2));

        Assert.Contains(
            "The old weights do not match the checksum",
            Rejection(Weights(100, 3), delta),
            StringComparison.Ordinal
        );
        Assert.Contains("are truncated", Rejection([1, 2, 3], delta), StringComparison.Ordinal);
    }

    [Fact]
    public void A_damaged_or_truncated_delta_is_always_rejected()
    {
        var before = Weights(2_000, 1);
        var delta = Delta(before, Weights(2_000, 2));
        Gen.Select(Gen.Int[0, delta.Length - 1], Gen.Byte[1, 255], Gen.Bool)
            .Seeded()
            .Sample(
                (place, change, cut) =>
                {
                    var damaged = cut ? delta[..place] : delta.ToArray();
                    if (!cut)
                        damaged[place] ^= change;
                    // Some bits of a zlib stream mean nothing; then the file is right all the same.
                    try
                    {
                        Assert.Equal(Weights(2_000, 2), Apply(before, damaged));
                    }
                    catch (InvalidDataException) { }
                },
                iter: 300
            );
    }

    [Fact]
    public void Files_of_different_sizes_have_no_delta() =>
        Assert.Throws<InvalidDataException>(() => Delta(Weights(10, 1), Weights(11, 1)));

    private static byte[] Delta(byte[] before, byte[] after)
    {
        using var into = new MemoryStream();
        WeightsDelta.Write(
            new MemoryStream(before),
            new MemoryStream(after),
            into,
            TestContext.Current.CancellationToken
        );
        return into.ToArray();
    }

    private static byte[] Apply(byte[] before, byte[] delta)
    {
        using var into = new MemoryStream();
        WeightsDelta.Apply(
            new MemoryStream(before),
            new MemoryStream(delta),
            into,
            TestContext.Current.CancellationToken
        );
        return into.ToArray();
    }

    private static string Rejection(byte[] before, byte[] delta) =>
        Assert.Throws<InvalidDataException>(() => Apply(before, delta)).Message;

    private static byte[] Weights(int elements, int seed, string note = "") =>
        File(EncodedUpdate.Values(elements, seed), note);

    private static byte[] File(float[] values, string note = "") =>
        EncodedUpdate.ToBytes(
            new SafetensorsFile(
                [SafetensorsTensor.Of("weight", [values.Length], values)],
                new Dictionary<string, string> { ["note"] = note }
            )
        );
}
