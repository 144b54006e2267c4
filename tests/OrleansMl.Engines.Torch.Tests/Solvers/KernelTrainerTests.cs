using OrleansMl.Contracts;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

public sealed class KernelTrainerTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    /// <summary>
    /// The expected errors are scikit-learn's, with Matern(length_scale=√3, nu=1.5) on the standardized inputs: KernelRidge(alpha=0.1),
    /// and Ridge(alpha=0.1) on the Nyström features of every fourth row.
    /// </summary>
    [Theory]
    [InlineData(400, 0.07034)]
    [InlineData(100, 0.07068)]
    public void Without_metric_learning_the_error_is_that_of_scikit_learn(int centers, double rmse)
    {
        var data = new MemoryDataset(400, 0, 100)
            .Number("a", A)
            .Number("b", B)
            .Number("y", row => (A(row) * B(row)) + (0.1 * Math.Sin(11.3 * row)));

        var scores = Train(
            data,
            "number",
            $"centers: {centers}, length_scale: 0.5, metric_iterations: 0"
        );

        Assert.Equal(rmse, scores["rmse"], 1e-4);
    }

    [Fact]
    public void Metric_learning_finds_two_informative_inputs_among_twenty()
    {
        var random = new Random(1);
        var rows = Enumerable
            .Range(0, 700)
            .Select(_ => Enumerable.Range(0, 20).Select(_ => random.NextSingle() - 0.5f).ToArray())
            .ToList();
        var data = new MemoryDataset(500, 0, 200)
            .Vector("x", 20, row => rows[row])
            .Number("y", row => Math.Abs(rows[row][0] + rows[row][1]));

        Assert.InRange(Train(data, "number", "metric_iterations: 0")["r2"], 0, 0.7);
        Assert.InRange(Train(data, "number", "metric_iterations: 2")["r2"], 0.9, 1);
    }

    [Theory]
    [InlineData("binary", 1_000)]
    [InlineData("category", 1_000)]
    [InlineData("category", 200)]
    public void Probabilities_of_noisy_labels_are_calibrated(string type, int centers)
    {
        // A fifth of the labels is flipped, so no model has a log loss below 0.5. One that trusts its training scores has far more.
        var random = new Random(2);
        var data = new MemoryDataset(600, 0, 2_000)
            .Number("a", A)
            .Text("side", row => B(row) > 0 ? "left" : "right")
            .Boolean("y", row => (A(row) > 0 == B(row) > 0) ^ (random.NextDouble() < 0.2));

        var scores = Train(data, type, $"centers: {centers}, length_scale: 0.3");

        Assert.InRange(scores["log_loss"], 0.46, 0.6);
    }

    [Fact]
    public void A_class_that_no_center_has_is_ranked_and_calibrated()
    {
        // The 50 centers are every 200th row, and all of them are negative.
        static bool IsRare(int row) => row % 200 == 7;
        var data = new MemoryDataset(10_000, 0, 2_000)
            .Number("a", row => A(row) + (IsRare(row) ? 3 : 0))
            .Number("b", B)
            .Boolean("y", row => IsRare(row));

        var scores = Train(data, "binary", "centers: 50");

        // Predicting the class's frequency has a log loss of 0.031.
        Assert.InRange(scores["roc_auc"], 0.99, 1);
        Assert.InRange(scores["log_loss"], 0, 0.01);
    }

    [Fact]
    public void An_ensemble_with_a_kernel_model_is_cross_validated_and_exported()
    {
        var data = new MemoryDataset(200, 20, 100)
            .Number("a", A)
            .Number("b", B)
            .Text("y", row => $"{A(row) > 0}{B(row) > 0}");

        var outcome = _bench.Train(
            data,
            Head("category")
                + """
                cross_validation: 3
                model_type: ensemble
                members: [{ weight: 9, combiner: { type: kernel } }, { model_type: trees, trees: { num_iterations: 1 } }]
                """,
            _observer
        );

        TrainingBench.CheckExport(outcome);
        Assert.InRange(outcome.Evaluations[^1].Metrics["accuracy"], 0.9, 1);
    }

    [Theory]
    [InlineData("trainer: { epochs: 3 }", "trainer.epochs")]
    [InlineData("trainer: { optimizer: { type: adam } }", "trainer.optimizer")]
    public void Settings_of_gradient_descent_are_rejected(string setting, string key)
    {
        var data = new MemoryDataset(50).Number("a", A).Number("y", B);

        var error = Assert.Throws<InvalidInputException>(() =>
            _bench.Train(
                data,
                Head("number") + $"combiner: {{ type: kernel }}\n{setting}",
                _observer
            )
        );

        Assert.Contains(
            $"{key}: a kernel model is solved in closed form",
            error.Message,
            StringComparison.Ordinal
        );
    }

    private static double A(int row) => Math.Sin(row);

    private static double B(int row) => Math.Cos(2.7 * row);

    private static string Head(string type) =>
        $"model: m\ndataset: memory\ninput_features: all\noutput_features: [{{ name: y, type: {type} }}]\n";

    private IReadOnlyDictionary<string, double> Train(MemoryDataset data, string type, string keys)
    {
        var outcome = _bench.Train(
            data,
            Head(type) + $"combiner: {{ type: kernel, {keys} }}",
            _observer
        );
        TrainingBench.CheckExport(outcome);
        return outcome.Evaluations[^1].Metrics;
    }
}
