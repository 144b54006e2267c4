using System.Runtime.InteropServices;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class RegressionOutputTests : IDisposable
{
    private const double Large = 1_700_000_000;
    private const string Network =
        "combiner: { hidden: [8] }\ntrainer: { epochs: 20, batch_size: 20, optimizer: { learning_rate: 0.02 } }";
    private const string Trees = "model_type: trees";
    private const string Ensemble =
        "model_type: ensemble\nmembers: [{ model_type: trees }, { trainer: { epochs: 20, batch_size: 20, optimizer: { learning_rate: 0.02 } } }]";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("trainer: { optimizer: { type: newton } }")]
    [InlineData(Network)]
    [InlineData(Trees + "\ncross_validation: 2")]
    [InlineData(Ensemble)]
    public void A_large_target_scores_like_the_same_target_near_zero(string model)
    {
        const string Output = "{ name: y, type: number }";

        var small = Train(Output, model, row => row * 37 % 100);
        var large = Train(Output, model, row => Large + (row * 37 % 100));

        Assert.Equal(
            ["FP32", "FP64"],
            new[] { small, large }.Select(o => o.Signature!.Outputs[0].Datatype)
        );
        Assert.Equal(
            small.Evaluations[^1].Metrics["rmse"],
            large.Evaluations[^1].Metrics["rmse"],
            0.1
        );
        foreach (
            var (near, far) in Predictions<float>(small, "y").Zip(Predictions<double>(large, "y"))
        )
            Assert.Equal(Large + near, far, 0.5);
        TrainingBench.CheckExport(large);
    }

    [Theory]
    [InlineData(Network)]
    [InlineData(Trees)]
    [InlineData(Ensemble)]
    public void Quantiles_of_one_column_never_cross(string model)
    {
        // So close together that independent fits cross in many rows, and not listed in order.
        const string Outputs = """
            { name: hi, column: y, type: number, loss: { type: quantile, quantile: 0.51 } },
              { name: lo, column: y, type: number, loss: { type: quantile, quantile: 0.49 } },
              { name: mid, column: y, type: number, loss: { type: quantile, quantile: 0.5 } }
            """;

        var outcome = Train(Outputs, model, row => Large + (row * 37 % 100) + (row * 13 % 41));

        var rows = Predictions<double>(outcome, "lo")
            .Zip(Predictions<double>(outcome, "mid"), Predictions<double>(outcome, "hi"));
        Assert.All(rows, row =>
            Assert.True(row.First <= row.Second && row.Second <= row.Third, $"{row}")
        );
        Assert.All(outcome.Evaluations, evaluation =>
            Assert.InRange(
                evaluation.Metrics["mid_covered"],
                evaluation.Metrics["lo_covered"],
                evaluation.Metrics["hi_covered"]
            )
        );
    }

    private static T[] Predictions<T>(TrainingOutcome outcome, string output)
        where T : struct =>
        MemoryMarshal
            .Cast<byte, T>(
                TrainingBench.RunExport(outcome).Single(tensor => tensor.Name == output).Data.Span
            )
            .ToArray();

    private TrainingOutcome Train(string outputs, string model, Func<int, double> target) =>
        _bench.Train(
            MemoryDataset.OfVersions(400).Number("x", row => row * 37 % 100).Number("y", target),
            $$"""
            model: m
            dataset: memory
            input_features: [{ name: x, type: number }]
            output_features: [{{outputs}}]
            {{model}}
            """,
            _observer
        );
}
