using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.FixedPoint;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Strategies;

internal sealed record Sent(
    float[] Delta,
    long Examples = 1,
    int Steps = 1,
    double Loss = 1,
    int Staleness = 0,
    float[]? Control = null,
    int Cluster = 0
);

/// <summary>Rounds as a job would run them: updates weighed one by one, summed by leaves, combined from file to file.</summary>
internal sealed class RoundWorld : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-rounds-");
    private readonly IServerStrategy _strategy;
    private int _round;
    private string? _state;

    public RoundWorld(IServerStrategy strategy, float[] weights, UpdateLayout? layout = null)
    {
        _strategy = strategy;
        Layout = layout ?? UpdateLayout.Of([new ParameterSpec("w", [weights.Length], true)]);
        Base = Path.Combine(_folder.FullName, "0.safetensors");
        var place = 0;
        new SafetensorsFile(
            [
                new SafetensorsTensor("batches", SafetensorsType.I64, [], new byte[8]),
                .. Layout.Tensors.Select(t =>
                {
                    var tensor = SafetensorsTensor.Of(
                        t.Name,
                        t.Shape,
                        weights.AsSpan(place, (int)t.Elements)
                    );
                    place += (int)t.Elements;
                    return tensor;
                }),
            ],
            new Dictionary<string, string> { ["framework"] = "test" }
        ).Write(Base);
    }

    public UpdateLayout Layout { get; }

    public string Base { get; private set; }

    public double UpdateNorm { get; private set; }

    public long Population { get; init; } = 100;

    public BatchNormStatistics? Statistics { get; init; }

    public bool IsNoisy { get; init; }

    public int LastRound { get; init; }

    /// <summary>Models in the layout.</summary>
    public int Clusters { get; init; } = 1;

    public static IServerStrategy Strategy(
        string type,
        LocalWork? work = null,
        params (string Key, double Value)[] parameters
    ) =>
        ServerStrategies.Create(
            new StrategySpec
            {
                Type = type,
                Parameters = parameters.ToDictionary(p => p.Key, p => p.Value),
            },
            work ?? new LocalWork()
        );

    public float[] Run(params Sent[] updates) => Run(updates, [.. updates.Select(_ => 0)]);

    /// <summary>Runs a round, sending each update to the leaf at the same index.</summary>
    public float[] Run(Sent[] updates, int[] leaves, IWorkers? workers = null)
    {
        _round++;
        var bits = FixedPointScale.Bits(
            _strategy.MaxCoefficient,
            FixedPointScale.UsualValue,
            updates.Length
        );
        var (a, b) = (Int128.Zero, Int128.Zero);
        var sums = new Dictionary<int, FixedPointSum[]>();
        foreach (var (sent, leaf) in updates.Zip(leaves))
        {
            var figures = UpdateStatistics.Of(sent.Delta);
            var part = _strategy.Weigh(
                new UpdateMetadata
                {
                    Examples = sent.Examples,
                    Steps = sent.Steps,
                    Loss = sent.Loss,
                    Norm = figures.Norm,
                },
                sent.Staleness
            );
            Assert.True(part.Coefficient <= _strategy.MaxCoefficient);
            Assert.True(
                FixedPointScale.Fits(figures.Largest, part.Coefficient, bits, updates.Length)
            );
            if (!sums.TryGetValue(leaf, out var sum))
                sums[leaf] = sum = [
                    .. Enumerable
                        .Range(0, _strategy.Sums)
                        .Select(_ => new FixedPointSum(Layout.Elements)),
                ];
            sum[0].Add(0, sent.Delta, part.Coefficient, bits);
            if (_strategy.Sums == 2)
                sum[1].Add(0, sent.Control, part.Coefficient2, bits);
            a += ExactScalar.Of(part.A);
            b += ExactScalar.Of(part.B);
        }
        var folder = _folder.CreateSubdirectory($"{_round}");
        // Every other leaf's sum goes through a file, as it does between silos.
        var partials = sums.Select(
                (leaf, i) =>
                    i % 2 == 0
                        ? Stored(leaf.Value, Path.Combine(folder.FullName, $"leaf-{leaf.Key}"))
                        : PartialSum.Of(leaf.Value)
            )
            .ToArray();
        var combined = RoundCombiner.Combine(
            new RoundInput
            {
                Base = Base,
                Layout = Layout,
                Sums = partials,
                ScaleBits = bits,
                State = _state,
                Totals = new RoundTotals(
                    _round,
                    updates.Length,
                    Population,
                    ExactScalar.ToDouble(a),
                    ExactScalar.ToDouble(b)
                )
                {
                    Step = _round,
                    IsLast = _round == LastRound,
                },
                Shares =
                    Clusters == 1
                        ? []
                        :
                        [
                            .. Enumerable
                                .Range(0, Clusters)
                                .Select(cluster =>
                                    updates.Where(u => u.Cluster == cluster).Sum(u => u.Examples)
                                    / (double)updates.Sum(u => u.Examples)
                                ),
                        ],
                Folder = folder.FullName,
                Statistics = Statistics,
                IsNoisy = IsNoisy,
            },
            _strategy,
            null,
            null,
            workers ?? InlineWorkers.Instance,
            TestContext.Current.CancellationToken
        );
        foreach (var partial in partials)
            partial.Dispose();
        foreach (var sum in sums.Values.SelectMany(s => s))
            sum.Dispose();
        (Base, _state, UpdateNorm) = (combined.Base, combined.State, combined.UpdateNorm);
        return Read("");
    }

    /// <summary>The flat tensors of the present base whose names have a prefix.</summary>
    public float[] Read(string prefix)
    {
        var file = SafetensorsFile.Read(Base);
        return [.. Layout.Tensors.SelectMany(t => file.Get(prefix + t.Name).AsSingles().ToArray())];
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static PartialSum Stored(FixedPointSum[] sums, string path)
    {
        using (var stream = File.Create(path))
            PartialSum.Write(stream, sums);
        return PartialSum.Open(path);
    }
}
