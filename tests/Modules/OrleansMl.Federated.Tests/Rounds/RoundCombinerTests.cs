using System.Security.Cryptography;
using CsCheck;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Tests.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Noise;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds;

public sealed class RoundCombinerTests
{
    /// <summary>Three windows, with tensors that cross their borders.</summary>
    private static readonly UpdateLayout Large = UpdateLayout.Of([
        new ParameterSpec("a", [300, 200], true),
        new ParameterSpec("b", [90_001], true),
        new ParameterSpec("c", [], true),
    ]);

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedadam")]
    [InlineData("scaffold")]
    public void Two_rounds_end_in_the_same_bytes_whatever_the_order_the_leaves_and_the_threads(
        string type
    )
    {
        using var workers = new RoundWorkers(3, "test");
        var random = new Random(3);
        Sent[][] rounds =
        [
            .. Enumerable
                .Range(0, 2)
                .Select(_ =>
                    Enumerable
                        .Range(0, 5)
                        .Select(_ => new Sent(
                            Values(random),
                            random.Next(1, 99),
                            Control: Values(random)
                        ))
                        .ToArray()
                ),
        ];
        var start = Values(random);
        var expected = Hash([.. rounds.Select(r => (r, new int[r.Length]))], null);
        Gen.Int.Seeded()
            .Sample(
                seed =>
                {
                    var order = new Random(seed);
                    Assert.Equal(
                        expected,
                        Hash(
                            [
                                .. rounds.Select(r =>
                                {
                                    var shuffled = r.ToArray();
                                    order.Shuffle(shuffled);
                                    return (
                                        shuffled,
                                        shuffled.Select(_ => order.Next(3)).ToArray()
                                    );
                                }),
                            ],
                            workers
                        )
                    );
                },
                iter: 8,
                threads: 1
            );

        string Hash((Sent[] Sent, int[] Leaves)[] played, IWorkers? by)
        {
            using var world = new RoundWorld(RoundWorld.Strategy(type), start, Large);
            foreach (var (sent, leaves) in played)
                world.Run(sent, leaves, by);
            return Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(world.Base)))
                + world.UpdateNorm.ToString("R");
        }
    }

    [Fact]
    public void A_round_of_no_change_gives_the_old_file_byte_for_byte()
    {
        using var world = new RoundWorld(RoundWorld.Strategy("fedavg"), [1, 2, 3]);
        var before = File.ReadAllBytes(world.Base);
        Assert.Equal([1, 2, 3], world.Run(new Sent([0, 0, 0])));
        Assert.Equal(before, File.ReadAllBytes(world.Base));
        Assert.Equal(0, world.UpdateNorm);
        world.Run(new Sent([3, 0, 4]));
        Assert.Equal(5, world.UpdateNorm);
    }

    [Fact]
    public void A_models_weights_are_the_base_without_the_Scaffold_control_variate()
    {
        using var world = new RoundWorld(RoundWorld.Strategy("scaffold"), [1, 2, 3]);
        var start = File.ReadAllBytes(world.Base);
        world.Run(new Sent([0, 0, 0], Control: [1, 1, 1]));
        var path = world.Base + ".model";
        WeightsFile.WriteModel(world.Base, path);
        Assert.Equal(start, File.ReadAllBytes(path));
        Assert.NotNull(SafetensorsFile.Read(world.Base).Find("control/w"));
    }

    [Fact]
    public void A_step_to_infinity_fails_and_names_the_tensor()
    {
        using var world = new RoundWorld(new Leap(), [0, float.MaxValue]);
        var error = Assert.Throws<InvalidDataException>(() => world.Run(new Sent([0, 1])));
        Assert.Contains("'w'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_robust_rule_replaces_the_mean()
    {
        using var world = new RoundWorld(
            RoundWorld.Strategy("fedavg"),
            Values(new Random(1)),
            Large
        );
        var before = world.Read("");
        var folder = Directory.CreateTempSubdirectory("oml-rule-");
        try
        {
            var combined = RoundCombiner.Combine(
                Input(world, folder.FullName) with
                {
                    Updates = new Constant(Large.Elements),
                },
                RoundWorld.Strategy("fedavg"),
                new First(),
                null,
                InlineWorkers.Instance,
                TestContext.Current.CancellationToken
            );
            var after = SafetensorsFile.Read(combined.Base);
            Assert.Equal(
                before.Select(v => (float)(v + 0.5)),
                Large.Tensors.SelectMany(t => after.Get(t.Name).AsSingles().ToArray())
            );
            Assert.Equal(0.5 * Math.Sqrt(Large.Elements), combined.UpdateNorm, 1e-3);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void Sums_that_do_not_fit_the_strategy_are_rejected()
    {
        using var world = new RoundWorld(RoundWorld.Strategy("fedavg"), [1, 2]);
        using var sum = new FixedPointSum(2);
        using var longer = new FixedPointSum(3);
        var input = Input(world, Path.GetTempPath());
        Assert.Throws<ArgumentException>(() => Combine(input, "fedavg"));
        Assert.Throws<ArgumentException>(() =>
            Combine(input with { Sums = [PartialSum.Of([longer])] }, "fedavg")
        );
        Assert.Throws<ArgumentException>(() =>
            Combine(input with { Sums = [PartialSum.Of([sum])] }, "scaffold")
        );
    }

    [Fact]
    public void Noise_is_added_once_to_the_sum_of_all_leaves()
    {
        using var world = new RoundWorld(RoundWorld.Strategy("fedavg"), [1, 2]);
        using var one = new FixedPointSum(2);
        using var two = new FixedPointSum(2);
        one.Add(0, [1f, 1f], 1, 30);
        two.Add(0, [2f, 4f], 1, 30);
        var folder = Directory.CreateTempSubdirectory("oml-noise-");
        try
        {
            var combined = RoundCombiner.Combine(
                Input(world, folder.FullName) with
                {
                    Sums = [PartialSum.Of([one]), PartialSum.Of([two])],
                    ScaleBits = 30,
                },
                RoundWorld.Strategy("fedavg"),
                null,
                new OneMore(),
                InlineWorkers.Instance,
                TestContext.Current.CancellationToken
            );
            Assert.Equal(
                [1 + 4f, 2 + 6f],
                SafetensorsFile.Read(combined.Base).Get("w").AsSingles().ToArray()
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static void Combine(RoundInput input, string type) =>
        RoundCombiner.Combine(
            input,
            RoundWorld.Strategy(type),
            null,
            null,
            InlineWorkers.Instance,
            TestContext.Current.CancellationToken
        );

    private static RoundInput Input(RoundWorld world, string folder) =>
        new()
        {
            Base = world.Base,
            Layout = world.Layout,
            Totals = new RoundTotals(1, 1, 1, 1, 0),
            Folder = folder,
        };

    private static float[] Values(Random random) =>
        [.. Enumerable.Range(0, (int)Large.Elements).Select(_ => random.NextSingle() - 0.5f)];

    private sealed class OneMore : ISumNoise
    {
        public void Add(Span<long> sums)
        {
            foreach (ref var sum in sums)
                sum += 1L << 30;
        }
    }

    private sealed class Leap : MeanStrategy
    {
        public Leap()
            : base(1) { }

        public override string Name => "leap";

        public override void Apply(in StrategyWindow window)
        {
            foreach (ref var weight in window.Weights)
                weight *= 2;
        }
    }

    private sealed class Constant(long elements) : IUpdateWindows
    {
        public int Count => 1;

        public long Elements => elements;

        public void Read(int update, long offset, Span<float> into) => into.Fill(0.5f);
    }

    /// <summary>Takes the first update, in pieces that no window is a multiple of, from the last to the first.</summary>
    private sealed class First : IRobustRule
    {
        public int MinUpdates(int byzantine) => 1;

        public void Combine(
            IUpdateWindows updates,
            IWindowSink sink,
            IWorkers workers,
            CancellationToken cancellationToken
        )
        {
            const int Piece = 1_000;
            var floats = new float[Piece];
            for (var offset = updates.Elements / Piece * Piece; offset >= 0; offset -= Piece)
            {
                var piece = floats.AsSpan(0, (int)Math.Min(Piece, updates.Elements - offset));
                updates.Read(0, offset, piece);
                sink.Write(offset, piece.ToArray().Select(v => (double)v).ToArray());
            }
        }
    }
}
