using CsCheck;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Tests.Rounds.Codecs;

public sealed class UpdateCodecTests
{
    public static TheoryData<UpdateEncoding> Encodings { get; } =
    [.. Enum.GetValues<UpdateEncoding>()];

    [Theory]
    [MemberData(nameof(Encodings))]
    public void The_sent_values_and_the_residual_sum_to_the_whole_update(UpdateEncoding encoding) =>
        Gen.Select(EncodedUpdate.Layouts, Gen.Int, Gen.Double[0.001, 1])
            .Seeded()
            .Sample(
                (layout, seed, share) =>
                {
                    var delta = EncodedUpdate.Values(layout.Elements, seed);
                    var residual = EncodedUpdate.Values(layout.Elements, seed + 1);
                    var whole = delta.Zip(residual, static (d, r) => d + r).ToArray();

                    using var file = EncodedUpdate.Send(
                        Codec(encoding, share),
                        layout,
                        delta,
                        residual
                    );

                    var sent = EncodedUpdate.Read(file);
                    for (var i = 0; i < whole.Length; i++)
                        Assert.Equal(whole[i], sent[i] + residual[i], 1e-6f);
                },
                iter: 60
            );

    [Theory]
    [MemberData(nameof(Encodings))]
    public void Any_window_equals_that_slice_of_the_whole_update(UpdateEncoding encoding) =>
        Gen.Select(EncodedUpdate.Layouts, Gen.Int, Gen.Double[0, 1], Gen.Double[0, 1])
            .Seeded()
            .Sample(
                (layout, seed, first, second) =>
                {
                    var delta = EncodedUpdate.Values(layout.Elements, seed);
                    using var file = EncodedUpdate.Send(Codec(encoding, 0.1), layout, delta);
                    var whole = EncodedUpdate.Read(file);
                    var from = (int)(whole.Length * Math.Min(first, second));
                    var to = (int)(whole.Length * Math.Max(first, second));
                    // The buffer's old contents must be overwritten.
                    var window = Enumerable.Repeat(float.NaN, to - from).ToArray();

                    file.Read(0, from, window);

                    Assert.Equal(whole[from..to], window);
                },
                iter: 100
            );

    [Fact]
    public void A_fraction_must_be_above_0_and_at_most_1()
    {
        foreach (var share in (double[])[0, -1, 1.01, double.NaN])
        {
            Assert.Throws<InvalidInputException>(() => Codec(UpdateEncoding.TopK, share));
            Assert.Throws<InvalidInputException>(() => Codec(UpdateEncoding.RandomMask, share));
        }
    }

    private static IUpdateCodec Codec(UpdateEncoding encoding, double share) =>
        UpdateCodecs.Create(
            new DeviceEncoding
            {
                Encoding = encoding,
                Share = share,
                Seed = 5,
            }
        );
}
