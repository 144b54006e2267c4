using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Tests.Rounds.Strategies;

/// <summary>Compares five rounds of each strategy with its paper's formula in double precision.</summary>
public sealed class ServerStrategyTests
{
    private const int Elements = 13;
    private const int Rounds = 5;

    private delegate void Reference(double[] weights, Sent[] sent, int round);

    [Theory]
    [InlineData("fedavg")]
    [InlineData("fedprox")]
    public void The_mean_weighted_by_examples_is_added(string type) =>
        Compare(RoundWorld.Strategy(type, null, ("learning_rate", 0.7)), (w, sent, _) =>
        {
            for (var i = 0; i < w.Length; i++)
                w[i] += 0.7 * Mean(sent, i);
        });

    [Theory]
    [InlineData(38, false)]
    [InlineData(40, true)]
    [InlineData(43, true)]
    public void Adaptive_steps_average_the_cohorts_out_in_every_fifth_round_and_the_last(
        int round,
        bool isSmoothed
    )
    {
        var random = new Random(1);
        var weights = Enumerable.Repeat(1f, 1_000).ToArray();
        using var world = new RoundWorld(RoundWorld.Strategy("adaptive"), weights)
        {
            LastRound = 43,
        };

        // Each cohort converges to its own optimum, which is uniform in ±0.5 and has the variance 1/12.
        for (var done = 0; done < round; done++)
            weights = world.Run(new Sent([.. weights.Select(w => random.NextSingle() - 0.5f - w)]));

        Assert.Equal(isSmoothed, weights.Average(w => w * w) < 1f / 12 / 3);
    }

    [Fact]
    public void FedAvgM_follows_the_velocity()
    {
        var v = new double[Elements];
        Compare(
            RoundWorld.Strategy("fedavgm", null, ("learning_rate", 0.5), ("momentum", 0.8)),
            (w, sent, _) =>
            {
                for (var i = 0; i < w.Length; i++)
                {
                    v[i] = (0.8 * v[i]) + Mean(sent, i);
                    w[i] += 0.5 * v[i];
                }
            }
        );
    }

    [Fact]
    public void FedAdagrad_adds_squares_up()
    {
        var v = Enumerable.Repeat(0.01 * 0.01, Elements).ToArray();
        Compare(
            RoundWorld.Strategy("fedadagrad", null, ("learning_rate", 0.1), ("tau", 0.01)),
            (w, sent, _) =>
            {
                for (var i = 0; i < w.Length; i++)
                {
                    var delta = Mean(sent, i);
                    v[i] += delta * delta;
                    w[i] += 0.1 * delta / (Math.Sqrt(v[i]) + 0.01);
                }
            }
        );
    }

    [Theory]
    [InlineData("fedadam", false)]
    [InlineData("fedadam", true)]
    [InlineData("fedyogi", false)]
    [InlineData("fedyogi", true)]
    public void FedAdam_and_FedYogi_follow_both_moments(string type, bool corrected)
    {
        var m = new double[Elements];
        var v = Enumerable.Repeat(corrected ? 0 : 0.02 * 0.02, Elements).ToArray();
        Compare(
            RoundWorld.Strategy(
                type,
                null,
                ("learning_rate", 0.1),
                ("beta1", 0.6),
                ("beta2", 0.9),
                ("tau", 0.02),
                ("bias_correction", corrected ? 1 : 0)
            ),
            (w, sent, round) =>
            {
                var rate = corrected
                    ? 0.1 * Math.Sqrt(1 - Math.Pow(0.9, round + 1)) / (1 - Math.Pow(0.6, round + 1))
                    : 0.1;
                for (var i = 0; i < w.Length; i++)
                {
                    var delta = Mean(sent, i);
                    var square = delta * delta;
                    m[i] = (0.6 * m[i]) + (0.4 * delta);
                    v[i] =
                        type == "fedadam"
                            ? (0.9 * v[i]) + (0.1 * square)
                            : v[i] - (0.1 * square * Math.Sign(v[i] - square));
                    w[i] += rate * m[i] / (Math.Sqrt(v[i]) + 0.02);
                }
            }
        );
    }

    [Fact]
    public void FedNova_normalizes_updates_by_their_steps() =>
        Compare(RoundWorld.Strategy("fednova"), (w, sent, _) =>
        {
            double all = sent.Sum(s => s.Examples);
            var steps = sent.Sum(s => s.Examples / all * s.Steps);
            for (var i = 0; i < w.Length; i++)
            {
                // d = −Δ/a; w −= τ Σ p d
                var direction = sent.Sum(s => s.Examples / all * (-s.Delta[i] / s.Steps));
                w[i] -= steps * direction;
            }
        });

    [Theory]
    [InlineData(0)]
    [InlineData(0.2)]
    [InlineData(2)]
    public void QFedAvg_weighs_by_the_loss(double q)
    {
        const double Rate = 0.05;
        Compare(
            RoundWorld.Strategy("qfedavg", new LocalWork { LearningRate = Rate }, ("q", q)),
            (w, sent, _) =>
            {
                const double L = 1 / Rate;
                var h = sent.Sum(s =>
                {
                    var squares = s.Delta.Sum(d => Math.Pow(L * -d, 2));
                    return (q * Math.Pow(s.Loss, q - 1) * squares) + (L * Math.Pow(s.Loss, q));
                });
                for (var i = 0; i < w.Length; i++)
                    w[i] -= sent.Sum(s => Math.Pow(s.Loss, q) * L * -s.Delta[i]) / h;
            }
        );
    }

    [Fact]
    public void FedBuff_weighs_old_updates_less() =>
        Compare(RoundWorld.Strategy("fedbuff", null, ("learning_rate", 0.9)), (w, sent, _) =>
        {
            for (var i = 0; i < w.Length; i++)
                w[i] += 0.9 / sent.Length * sent.Sum(s => s.Delta[i] / Math.Sqrt(1 + s.Staleness));
        });

    [Fact]
    public void Scaffold_moves_its_control_variate_by_the_fraction_of_devices_and_sends_it_with_the_weights()
    {
        var c = new double[Elements];
        using var world = Compare(
            RoundWorld.Strategy("scaffold", null, ("learning_rate", 0.8)),
            (w, sent, _) =>
            {
                for (var i = 0; i < w.Length; i++)
                {
                    w[i] += 0.8 * sent.Average(s => (double)s.Delta[i]);
                    c[i] += sent.Length / 100.0 * sent.Average(s => (double)s.Control![i]);
                }
            },
            dispose: false
        );
        var sentToDevices = world.Read("control/");
        for (var i = 0; i < Elements; i++)
            Assert.Equal(c[i], sentToDevices[i], 1e-6);
    }

    [Fact]
    public void Scaffold_reaches_the_optimum_that_FedAvg_misses_because_of_client_drift()
    {
        // Two devices with f(x) = a/2 (x − b)²: the global optimum is not the mean of the local optima.
        (double A, double B)[] devices = [(1, 0), (10, 1)];
        const double Best = 10.0 / 11;
        Assert.Equal(Best, Train("scaffold"), 1e-3);
        Assert.True(Math.Abs(Train("fedavg") - Best) > 0.05);

        double Train(string type)
        {
            const double Rate = 0.05;
            const int Steps = 20;
            using var world = new RoundWorld(RoundWorld.Strategy(type), [5f]) { Population = 2 };
            var own = new double[devices.Length];
            for (var round = 0; round < 200; round++)
            {
                double x = world.Read("")[0];
                double c = type == "scaffold" && round > 0 ? world.Read("control/")[0] : 0;
                world.Run([
                    .. devices.Select(
                        (device, i) =>
                        {
                            var y = x;
                            for (var step = 0; step < Steps; step++)
                                y -=
                                    Rate
                                    * (
                                        (device.A * (y - device.B))
                                        + (type == "scaffold" ? c - own[i] : 0)
                                    );
                            var next = own[i] - c + ((x - y) / (Steps * Rate));
                            var change = next - own[i];
                            own[i] = next;
                            return new Sent([(float)(y - x)], Control: [(float)change]);
                        }
                    ),
                ]);
            }
            return world.Read("")[0];
        }
    }

    [Fact]
    public void Example_counts_are_capped_by_the_local_training_settings()
    {
        var strategy = RoundWorld.Strategy("fedavg", new LocalWork { MaxExamples = 50 });
        Assert.Equal(
            new Contribution(50, A: 50),
            strategy.Weigh(new UpdateMetadata { Examples = long.MaxValue }, 0)
        );
        Assert.Equal(50, strategy.MaxCoefficient);
    }

    [Theory]
    [InlineData("fedavg", 0, 1, 1.0)]
    [InlineData("fednova", 10, 0, 1.0)]
    [InlineData("qfedavg", 10, 1, double.NaN)]
    [InlineData("qfedavg", 10, 1, -1.0)]
    public void Impossible_update_metadata_is_rejected(
        string type,
        long examples,
        int steps,
        double loss
    )
    {
        var facts = new UpdateMetadata
        {
            Examples = examples,
            Steps = steps,
            Loss = loss,
        };
        Assert.Throws<InvalidDataException>(() => RoundWorld.Strategy(type).Weigh(facts, 0));
    }

    [Fact]
    public void Every_type_in_the_configuration_has_its_strategy_and_others_are_rejected()
    {
        foreach (var type in ServerStrategies.Types)
            Assert.Equal(type, RoundWorld.Strategy(type).Name);
        Assert.Throws<ArgumentException>(() => RoundWorld.Strategy("fedsomething"));
    }

    private static double Mean(Sent[] sent, int i) =>
        sent.Sum(s => s.Examples * (double)s.Delta[i]) / sent.Sum(s => s.Examples);

    private static RoundWorld Compare(
        IServerStrategy strategy,
        Reference reference,
        bool dispose = true
    )
    {
        var random = new Random(7);
        var start = Values();
        var world = new RoundWorld(strategy, start);
        double[] expected = [.. start];
        for (var round = 1; round <= Rounds; round++)
        {
            Sent[] sent =
            [
                .. Enumerable
                    .Range(0, 6)
                    .Select(_ => new Sent(
                        Values(),
                        random.Next(1, 600),
                        random.Next(1, 40),
                        random.NextDouble() * 3,
                        random.Next(0, 9),
                        Values()
                    )),
            ];
            reference(expected, sent, round);
            var actual = world.Run(sent, [.. sent.Select((_, i) => i % 3)]);
            for (var i = 0; i < Elements; i++)
                Assert.Equal(expected[i], actual[i], 1e-6);
        }
        if (dispose)
            world.Dispose();
        return world;

        float[] Values() =>
            [.. Enumerable.Range(0, Elements).Select(_ => random.NextSingle() - 0.5f)];
    }
}
