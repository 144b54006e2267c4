using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.FineTuning;

/// <summary>Every fold of a cross-validated run starts from the imported weights.</summary>
public sealed class GraphCrossValidationTests : IDisposable
{
    private const string Config = """
        model: m
        dataset: memory
        input_features: all
        output_features: [{ name: label, type: category }]

        """;

    private const string Folds = "start_from: imported\ncross_validation: 3\n";
    private const string Fit =
        "trainer: { epochs: 12, batch_size: 10, optimizer: { learning_rate: 0.02 } }\n";
    private const string Idle = "trainer: { max_steps: 1, optimizer: { learning_rate: 1e-9 } }\n";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();
    private readonly MemoryDataset _texts = TinyGraph.Texts(MemoryDataset.OfVersions(100, 50));

    public void Dispose()
    {
        _observer.Dispose();
        _bench.Dispose();
    }

    [Fact]
    public void Folds_learn_from_the_imported_weights_and_resume_to_the_same_model()
    {
        var start = TinyGraph.Encoder(3).Import(_bench);

        var whole = Train(Folds + Fit, start);
        var paused = _bench.Train(_texts, Config + Folds + Fit, _observer, null, start, 1);
        var resumed = _bench.Train(
            _texts,
            Config + Folds + Fit,
            _observer,
            _observer.Checkpoints[^1].Path,
            start
        );

        TrainingBench.CheckExport(whole);
        Assert.InRange(Accuracy(whole), 0.95, 1);
        Assert.True(paused.Paused);
        // The resumed process never trained the first fold, so nothing of it reaches the others.
        Assert.Equal(
            whole.FoldScores.Select(scores => scores["loss"]),
            resumed.FoldScores.Select(scores => scores["loss"])
        );
        Assert.Equal(
            TrainingBench.Sha256(whole.WeightsPath),
            TrainingBench.Sha256(resumed.WeightsPath)
        );
    }

    [Fact]
    public void A_start_version_that_may_have_seen_the_rows_is_rejected_or_noted()
    {
        var tuned = Train("start_from: imported\n" + Fit, TinyGraph.Encoder(3).Import(_bench));
        var start = TrainingBench.GraphOf(tuned, _texts);

        var other = Train(Folds + Idle, start with { Dataset = new DatasetVersionId("other", 1) });

        Assert.InRange(Accuracy(other), 0.95, 1);
        Assert.Contains("the cross-validation scores are optimistic", string.Concat(other.Notes));
        Assert.Contains("has seen rows that the folds hold out", Rejection(Folds, start));
        Assert.Contains("only an update accepts this", Rejection(Folds + "rows: new", start));
    }

    [Fact]
    public void A_configured_network_cannot_start_the_folds() =>
        Assert.Contains(
            "only from an imported ONNX model",
            Rejection(Folds, TrainingBench.StartOf(Train(Idle, null), _texts))
        );

    [Fact]
    public void All_rows_are_new_to_an_imported_version()
    {
        var start = TinyGraph.Encoder().Import(_bench);

        var plain = Train("start_from: imported\n" + Idle, start);
        var outcome = Train(
            "start_from: imported\nrows: new\nreplay: 10\ndistillation: 1\n" + Idle,
            start
        );

        Assert.Equal(plain.Evaluations[0].Examples, outcome.Evaluations[0].Examples);
        Assert.Contains("all rows are new to it", string.Concat(outcome.Notes));
    }

    private static double Accuracy(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(e => e.Split == "cross_validation").Metrics["accuracy"];

    private string Rejection(string config, StartInput start) =>
        Assert.Throws<InvalidInputException>(() => Train(config, start)).Message;

    private TrainingOutcome Train(string config, StartInput? start) =>
        _bench.Train(_texts, Config + config, _observer, start: start);
}
