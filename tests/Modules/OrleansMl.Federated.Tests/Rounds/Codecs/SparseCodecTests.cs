using System.Runtime.InteropServices;
using CsCheck;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Codecs;

public sealed class SparseCodecTests
{
    [Fact]
    public void Top_k_sends_the_largest_magnitudes_as_they_are() =>
        Gen.Select(Gen.Int[1, 2_000], Gen.Double[0.001, 1], Gen.Int, Gen.Bool)
            .Seeded()
            .Sample(
                (elements, share, seed, ties) =>
                {
                    var delta = EncodedUpdate.Values(elements, seed);
                    if (ties)
                        delta = [.. delta.Select(static v => MathF.Round(v * 3))];
                    var kept = Enumerable
                        .Range(0, elements)
                        .OrderByDescending(i => Math.Abs(delta[i]))
                        .ThenBy(static i => i)
                        .Take((int)Math.Ceiling(share * elements))
                        .ToHashSet();

                    using var file = EncodedUpdate.Send(
                        new TopKCodec(share),
                        EncodedUpdate.Layout(elements),
                        delta
                    );

                    Assert.Equal(
                        delta.Select((v, i) => kept.Contains(i) ? v : 0),
                        EncodedUpdate.Read(file)
                    );
                },
                iter: 200
            );

    [Theory]
    [InlineData(0, 5, 5, 9)]
    [InlineData(0, 7, 5, 9)]
    [InlineData(-1, 2, 3, 4)]
    [InlineData(0, 2, 3, 10)]
    public void Indices_that_are_not_ascending_or_out_of_range_are_rejected(params int[] places)
    {
        var layout = EncodedUpdate.Layout(10);
        var codec = new TopKCodec(0.4);
        var content = EncodedUpdate.ToBytes(
            new SafetensorsFile([
                new SafetensorsTensor(
                    "indices",
                    SafetensorsType.I32,
                    [4],
                    MemoryMarshal.AsBytes(places.AsSpan()).ToArray()
                ),
                SafetensorsTensor.Of("values", [4], [1, 2, 3, 4]),
            ])
        );
        using var file = UpdateFile.Open(content, layout, codec);

        Assert.Contains(
            "'indices' are not increasing",
            Assert.Throws<InvalidDataException>(() => EncodedUpdate.Read(file)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_mask_has_the_same_indices_as_in_other_languages_for_its_seed() =>
        // Computed in Python from the algorithm in the class's remarks.
        Assert.Equal(
            (int[])[3, 15, 21, 26, 33, 68, 80, 85],
            new RandomMaskCodec(0.08, 42).GetPlaces(EncodedUpdate.Layout(100)).ToArray()
        );

    [Fact]
    public void A_mask_is_ascending_and_samples_every_index_equally_often()
    {
        var layout = EncodedUpdate.Layout(40);
        var counts = new int[40];
        for (var seed = 0; seed < 4_000; seed++)
        {
            var places = new RandomMaskCodec(0.25, seed).GetPlaces(layout).ToArray();
            Assert.Equal(10, places.Length);
            Assert.Equal(places.Distinct().Order(), places);
            foreach (var place in places)
                counts[place]++;
        }

        // 1,000 expected; the deviation is √(4,000 · ¼ · ¾) = 27.
        Assert.All(counts, static count => Assert.InRange(count, 1_000 - 140, 1_000 + 140));
    }
}
