using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class RareClassFoldTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void Folds_without_positive_rows_do_not_lower_the_recall_of_a_perfect_model()
    {
        var outcome = Train(FourPositives(), "binary", "10");

        var metrics = CrossValidated(outcome).Metrics;
        Assert.Equal((1.0, 1.0, 1.0), (metrics["recall"], metrics["precision"], metrics["f1"]));
        Assert.Equal(0, CrossValidated(outcome).Spread["recall"]);
        Assert.Contains(outcome.Notes, note => note.Contains("In 6 of the 10 scored folds"));
    }

    [Fact]
    public void A_note_says_when_all_scored_rows_have_one_class()
    {
        var outcome = Train(FourPositives(), "binary", "{ folds: 5, tried: 1, time: id }");

        Assert.Contains(outcome.Notes, note =>
            note.Contains("'y' has the same class in all scored rows")
        );
    }

    [Fact]
    public void A_class_with_one_row_does_not_dominate_the_log_loss_of_trees()
    {
        var data = new MemoryDataset(150)
            .Integer("id", row => row)
            .Number("x", row => (row % 3) + (row / 1000.0))
            .Text("y", row => row == 0 ? "once" : $"class{row % 3}");

        var outcome = Train(data, "category", "5");

        // A probability of 1e-15 for that row alone would add 0.23.
        Assert.InRange(CrossValidated(outcome).Metrics["log_loss"], 0, 0.18);
    }

    private static MemoryDataset FourPositives() =>
        new MemoryDataset(500)
            .Integer("id", row => row)
            .Number("x", row => row < 4 ? 1 : 0)
            .Boolean("y", row => row < 4);

    private static Evaluation CrossValidated(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(evaluation => evaluation.Split == "cross_validation");

    private TrainingOutcome Train(MemoryDataset data, string type, string folds) =>
        _bench.Train(
            data,
            $$"""
            model: m
            dataset: memory
            input_features: [{ name: x, type: number }]
            output_features: [{ name: y, type: {{type}} }]
            model_type: trees
            trees: { min_data_in_leaf: 1 }
            cross_validation: {{folds}}
            """,
            _observer
        );
}
