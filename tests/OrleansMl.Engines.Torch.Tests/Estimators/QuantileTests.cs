using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class QuantileTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("model_type: trees\ntrees: { num_leaves: 4 }")]
    [InlineData("trainer: { epochs: 60, batch_size: 64 }")]
    public void A_prediction_interval_has_the_requested_coverage(string more)
    {
        var random = new Random(3);
        double[] noise = [.. Enumerable.Range(0, 2_000).Select(_ => random.NextDouble())];
        var data = new MemoryDataset(1_500, 0, 500)
            .Number("size", row => row % 10)
            .Number("price", row => (row % 10 * 5) + (noise[row] * 40));
        var outcome = _bench.Train(
            data,
            $$"""
            model: m
            dataset: memory
            input_features: all
            output_features:
              - { name: low, column: price, type: number, loss: { type: quantile, quantile: 0.1 } }
              - { name: high, column: price, type: number, loss: { type: quantile, quantile: 0.9 } }
            {{more}}
            """,
            _observer
        );

        var test = outcome.Evaluations[^1];
        Assert.InRange(test.Metrics["low_covered"], 0.05, 0.16);
        Assert.InRange(test.Metrics["high_covered"], 0.84, 0.95);
        Assert.InRange(test.Baseline["high_covered"], 0.84, 0.95);
        Assert.True(test.Metrics["high_pinball"] < test.Baseline["high_pinball"]);
        Assert.True(test.BeatsBaseline["high"]);
        TrainingBench.CheckExport(outcome);
    }
}
