using OrleansMl.Contracts.Artifacts;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Updates;

/// <summary>Rounds of federated averaging: the weights follow from the accepted updates alone.</summary>
public sealed class RoundsOverSilosTests
{
    private const int Devices = 10;

    [Theory]
    [InlineData(1, 1, 7)]
    [InlineData(2, 2, 7)]
    [InlineData(3, 3, 7)]
    [InlineData(2, 3, 150)]
    public async Task Two_rounds_end_in_the_same_weights_whatever_the_number_of_silos(
        int silos,
        int leaves,
        int width
    )
    {
        var start = Weights(width);
        await using var world = await RoundsWorld.StartAsync(silos, start);
        var expected = start;
        ArtifactId? from = null;
        for (var round = 1; round <= 2; round++)
        {
            await world.OpenAsync(leaves, from);
            var answers = await Task.WhenAll(
                Enumerable
                    .Range(1, Devices)
                    .Reverse()
                    .Select(device =>
                        world.SendAsync(device, Update(start, device, round), device % silos)
                    )
            );
            Assert.All(answers, answer =>
                Assert.Equal((true, round), (answer.Accepted, answer.Round))
            );

            var sealing = await world.SealAsync();
            Assert.Equal(Devices, sealing.Sum(static leaf => leaf.Updates));
            var result = await world.CombineAsync(sealing, register: round == 2, silos - 1);

            expected = Average(world.Plan.ScaleBits, expected, round);
            Assert.Equal(ArtifactId.Of(RoundsWorld.Bytes(expected)), result.Base);
            Assert.Equal(Devices, result.Updates);
            Assert.Equal(0.5, result.DeviceMetrics["loss"], 1e-9);
            from = result.Base;
            if (round == 2)
                Assert.Equal(TinyOnnx.Write(expected), world.Files.Bytes(result.Onnx!.Value));
        }
    }

    [Theory]
    [InlineData(7)]
    [InlineData(150)]
    public async Task A_silo_that_dies_in_a_round_loses_no_update_and_counts_none_twice(int width)
    {
        var start = Weights(width);
        await using var world = await RoundsWorld.StartAsync(3, start);
        await world.OpenAsync(leaves: 3);
        foreach (var device in Enumerable.Range(1, 6))
            Assert.True((await world.SendAsync(device, Update(start, device, 1), 0)).Accepted);

        await world.KillHostAsync(leaf: 0);
        // One device didn't hear the answer and sends again.
        foreach (var device in Enumerable.Range(6, 5))
            Assert.True((await world.InsistAsync(device, Update(start, device, 1), 0)).Accepted);
        var sealing = await world.SealAsync();
        var result = await world.CombineAsync(sealing);

        Assert.Equal(Devices, sealing.Sum(static leaf => leaf.Updates));
        Assert.Equal(
            Enumerable.Range(1, Devices).Select(static device => (long)device),
            world.Ledger.Of(RoundsWorld.Job, 1).Select(static update => update.Device)
        );
        Assert.Equal(
            ArtifactId.Of(RoundsWorld.Bytes(Average(world.Plan.ScaleBits, start, 1))),
            result.Base
        );
    }

    [Fact]
    public async Task An_update_whose_response_was_lost_counts_once_despite_its_retry()
    {
        var start = Weights(7);
        await using var world = await RoundsWorld.StartAsync(1, start);
        await world.OpenAsync();
        foreach (var device in Enumerable.Range(1, Devices))
        {
            world.Faults.Arm(1, after: device % 2 == 0, "ledger update");
            Assert.True((await world.InsistAsync(device, Update(start, device, 1), 0)).Accepted);
            Assert.True(world.Faults.Struck);
        }

        var result = await world.CombineAsync(await world.SealAsync());

        Assert.Equal(Devices, result.Updates);
        Assert.Equal(
            ArtifactId.Of(RoundsWorld.Bytes(Average(world.Plan.ScaleBits, start, 1))),
            result.Base
        );
    }

    [Fact]
    public async Task A_leaf_that_fails_during_sealing_gives_the_same_sum_on_retry()
    {
        var start = Weights(7);
        await using var world = await RoundsWorld.StartAsync(1, start);
        var sums = new HashSet<ArtifactId?>();
        foreach (var effect in (string[])["nothing", "ledger fence", "ledger result"])
        foreach (var after in (bool[])[false, true])
        {
            await world.OpenAsync();
            foreach (var device in Enumerable.Range(1, Devices))
                await world.SendAsync(device, Update(start, device, 1), 0);
            world.Faults.Arm(1, after, effect);

            sums.Add((await world.SealAsync()).Single().Sum);

            Assert.Equal(effect != "nothing", world.Faults.Struck);
        }
        Assert.NotNull(Assert.Single(sums));
    }

    private static SafetensorsFile Weights(int width) =>
        new(
            [
                SafetensorsTensor.Of(
                    "combiner.0.weight",
                    [width, width],
                    [.. Enumerable.Range(0, width * width).Select(static i => MathF.Sin(i))]
                ),
                SafetensorsTensor.Of("combiner.0.bias", [width], new float[width]),
            ],
            new Dictionary<string, string> { ["made by"] = "a test" }
        );

    private static float Value(int device, int round, int i) =>
        MathF.Cos((device * 31) + (round * 7) + i) / device;

    private static byte[] Update(SafetensorsFile start, int device, int round) =>
        RoundsWorld.Write(
            start,
            i => Value(device, round, i),
            ("examples", $"{device * 10}"),
            ("steps", "3"),
            ("loss", "0.5")
        );

    /// <summary>Federated averaging, written down once more: each contribution rounded to whole units, then plain arithmetic.</summary>
    private static SafetensorsFile Average(int bits, SafetensorsFile from, int round)
    {
        var unit = Math.ScaleB(1, bits);
        var examples = Enumerable.Range(1, Devices).Sum(static device => device * 10);
        return new SafetensorsFile(
            [
                .. from.Tensors.Select(tensor =>
                {
                    var values = tensor.AsSingles().ToArray();
                    for (var i = 0; i < values.Length; i++)
                    {
                        var sum = Enumerable
                            .Range(1, Devices)
                            .Sum(device =>
                                (long)
                                    Math.Round(
                                        Value(device, round, i) * (device * 10 * unit),
                                        MidpointRounding.ToEven
                                    )
                            );
                        values[i] = (float)(values[i] + (sum * (1.0 / examples / unit)));
                    }
                    return SafetensorsTensor.Of(tensor.Name, tensor.Shape, values);
                }),
            ],
            from.Metadata
        );
    }
}
