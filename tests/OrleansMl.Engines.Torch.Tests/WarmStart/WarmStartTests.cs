using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.WarmStart;

public sealed class WarmStartTests : IDisposable
{
    private const string Classifier = """
        model: m
        dataset: memory
        input_features: [{ name: x, type: number }]
        output_features: [{ name: kind, type: category }]
        """;

    private const string Incremental = "start_from: before@1\nrows: new";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("", 3)]
    [InlineData("combiner: { hidden: [16] }", 3)]
    [InlineData("model_type: trees", 2)]
    [InlineData("model_type: trees", 3)]
    public void A_new_class_is_learned_from_new_rows_without_forgetting(string model, int classes)
    {
        var start = Start(Clusters(classes, 300), $"{Classifier}\n{model}");

        var outcome = _bench.Train(
            Clusters(classes, 300, 100),
            $"{Classifier}\n{model}\n{Incremental}",
            _observer,
            start: start
        );

        Assert.InRange(Test(outcome).Metrics["accuracy"], 0.98, 1);
        Assert.InRange(Test(outcome).Metrics["log_loss"], 0, 0.15);
        Assert.Equal(0, Test(outcome).RecallBefore["new"]);
        Assert.DoesNotContain(outcome.Notes, note =>
            note.StartsWith("Warning: the model", StringComparison.Ordinal)
        );
        TrainingBench.CheckExport(outcome);
    }

    [Theory]
    [InlineData("model_type: trees", "worse than its starting point, before@1")]
    [InlineData("", "has not learned these new classes of 'kind'")]
    public void A_warm_start_that_ends_worse_says_so(string model, string warning)
    {
        var start = Start(Clusters(3, 300), $"{Classifier}\n{model}");

        var outcome = _bench.Train(
            Clusters(3, 300, 100),
            $"{Classifier}\n{model}\n{Incremental}\nreplay: 0",
            _observer,
            start: start
        );

        Assert.Contains(outcome.Notes, note =>
            note.Contains(warning, StringComparison.Ordinal)
            && note.Contains("Set 'replay'", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(
        "combiner: { hidden: [8] }\ntrainer: { epochs: 5, optimizer: { type: adam, keep: true } }"
    )]
    [InlineData("model_type: trees\ntrees: { num_iterations: 20 }")]
    public void Weights_follow_their_columns_when_names_are_exchanged(string model)
    {
        var data = MemoryDataset
            .OfVersions(300, 100)
            .Text("цвет", row => $"c{row % 3}")
            .Text("форма", row => $"s{row % 7}")
            .Number("цена", row => (10 * (row % 3)) + (row % 7))
            .Number("вес", row => row % 7);
        var first = _bench.Train(data, Config("цвет", "форма", "цена", "вес"), _observer);

        var outcome = _bench.Train(
            data,
            Config("форма", "цвет", "вес", "цена") + "\nstart_from: before@1",
            _observer,
            start: TrainingBench.StartOf(first, data)
        );

        // The start version's scores are computed from the transferred weights.
        var (trained, transferred) = (Test(first).Parts[0].Metrics, Test(outcome).Parts[0].Before);
        Assert.Equal(trained["p_rmse"], transferred["q_rmse"], 0.001);
        Assert.Equal(trained["q_rmse"], transferred["p_rmse"], 0.001);

        string Config(string a, string b, string p, string q) =>
            $$"""
                model: m
                dataset: memory
                input_features: [{ name: a, column: {{a}}, type: category }, { name: b, column: {{b}}, type: category }]
                output_features: [{ name: p, column: {{p}}, type: number }, { name: q, column: {{q}}, type: number }]
                {{model}}
                """;
    }

    private static Evaluation Test(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(e => e.Split == "test");

    /// <summary>Separate clusters on a line. The second version adds one beyond them, where the start version is most confident.</summary>
    private static MemoryDataset Clusters(int classes, params int[] versions)
    {
        string[] labels = ["z", "b", "p"];
        return MemoryDataset
            .OfVersions(versions)
            .Number("x", row => (4 * ClusterOf(row)) + (row * 37 % 100 / 50.0))
            .Text("kind", row => row < 300 ? labels[ClusterOf(row)] : "new");

        int ClusterOf(int row) => row < 300 ? row / 10 % classes : classes;
    }

    private WarmStartInput Start(MemoryDataset dataset, string config) =>
        TrainingBench.StartOf(_bench.Train(dataset, config, _observer), dataset) with
        {
            // The cluster records these rows, and an update scores itself on the old test rows only if it knows that they are unseen.
            Seen = new()
            {
                Dataset = dataset.Manifest.Id,
                HeldOutFrom = 1,
                HeldOutThrough = dataset.Manifest.Id.Version,
            },
        };
}
