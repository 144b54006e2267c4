using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Estimators.Trees;

/// <summary>The input runs from 100 to 200. The target is 10 around its mean, and 0 where an input of 0 would land.</summary>
public sealed class UnseenMissingValueTests : IDisposable
{
    private const int TrainRows = 200;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void A_number_that_is_blank_only_in_unlabeled_training_rows_is_scored_as_its_mean()
    {
        var data = new MemoryDataset(TrainRows, 0, 10)
            .Number("x", row => row >= TrainRows || row % 20 == 0 ? double.NaN : Input(row))
            .Number("y", row => row >= TrainRows ? 10 + (row % 3 * 0.1)
                : row % 20 == 0 ? double.NaN
                : Target(row));

        var outcome = Train(data, "");

        Assert.InRange(outcome.Evaluations.Single(e => e.Split == "test").Metrics["rmse"], 0, 1);
        TrainingBench.CheckExport(outcome);
    }

    [Fact]
    public void A_number_that_is_blank_only_in_the_held_out_fold_is_scored_as_its_mean()
    {
        const int Blank = TrainRows / 2;
        var data = new MemoryDataset(TrainRows)
            .Number("x", row => row == Blank ? double.NaN : Input(row))
            .Number("y", Target);

        var outcome = Train(data, "cross_validation: 3");

        var predictions = SafetensorsFile.Read(outcome.HeldOutPath).Get("answers.y");
        Assert.InRange(predictions.AsSingles().ToArray()[Blank], 9f, 11f);
    }

    private static double Input(int row) => 100 + (row / 2.0);

    private static double Target(int row) =>
        row < 50 ? 0
        : row < 150 ? 10
        : 20;

    private TrainingOutcome Train(MemoryDataset data, string more) =>
        _bench.Train(
            data,
            $$"""
            model: m
            dataset: memory
            input_features: [{ name: x, type: number }]
            output_features: [{ name: y, type: number }]
            model_type: trees
            trees: { num_iterations: 20, learning_rate: 0.5, min_data_in_leaf: 5 }
            {{more}}
            """,
            _observer
        );
}
