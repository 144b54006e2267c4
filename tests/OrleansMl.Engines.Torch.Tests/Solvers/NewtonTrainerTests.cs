using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

/// <summary>
/// Linear models against scikit-learn 1.2: Ridge(alpha=1) and LogisticRegression(tol=1e-10, max_iter=10000) on the same rows,
/// numbers standardized, the city one-hot in the order basel, rom, wien.
/// </summary>
public sealed class NewtonTrainerTests : IDisposable
{
    private const string Yaml = """
        model: m
        dataset: memory
        input_features:
          - { name: a, type: number }
          - { name: b, type: number }
          - { name: city, type: category }
        output_features: [{ name: y, column: COLUMN, type: TYPE }]
        trainer: { optimizer: { type: newton, penalty: 1 } }
        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void A_numeric_target_gets_the_weights_of_ridge_regression() =>
        AssertWeights("number", "number", [0.92834, -0.16539, 0, -0.28849, -0.2918, 0.58029], [0]);

    [Fact]
    public void A_boolean_target_gets_the_weights_of_logistic_regression() =>
        AssertWeights(
            "flag",
            "binary",
            [2.35399, 1.08388, 0, -0.42668, 0.84478, -0.4181],
            [0.83873]
        );

    [Fact]
    public void Two_classes_share_the_weights_of_logistic_regression() =>
        AssertWeights(
            "flag",
            "category",
            [
                .. new[] { -2.35399, -1.08388, 0, 0.42668, -0.84478, 0.4181 }.Select(w => w / 2),
                .. new[] { 2.35399, 1.08388, 0, -0.42668, 0.84478, -0.4181 }.Select(w => w / 2),
            ],
            [-0.83873 / 2, 0.83873 / 2]
        );

    [Fact]
    public void Several_classes_get_the_weights_of_softmax_regression() =>
        AssertWeights(
            "kind",
            "category",
            [
                .. new[] { 1.99249, 0.81747, 0, -0.03272, 0.30599, -0.27327 },
                .. new[] { -1.05817, -1.62608, 0, -0.09465, -0.03458, 0.12921 },
                .. new[] { -0.93432, 0.80861, 0, 0.12737, -0.27141, 0.14406 },
            ],
            [0.92103, -0.61288, -0.30815]
        );

    [Theory]
    [InlineData("number", "number")]
    [InlineData("flag", "binary")]
    [InlineData("flag", "category")]
    [InlineData("kind", "category")]
    public void With_cross_validation_the_final_model_has_the_same_weights(
        string column,
        string type
    )
    {
        var expected = _bench.Train(Rows(), Of(column, type), _observer);

        var outcome = _bench.Train(Rows(), Of(column, type) + "\ncross_validation: 2", _observer);

        TrainingBench.CheckExport(outcome);
        Assert.Equal(
            Weights(expected.WeightsPath).Weight,
            Weights(outcome.WeightsPath).Weight,
            (x, y) => Math.Abs(x - y) < 1e-5
        );
    }

    [Fact]
    public void Collinear_columns_and_separable_classes_do_no_harm()
    {
        var data = new MemoryDataset(40, 0, 10)
            .Number("a", row => row)
            .Number("b", row => (3 * row) + 1)
            .Text("city", _ => "only")
            .Text("kind", row => row > 20 ? "far" : "near");

        var outcome = _bench.Train(data, Of("kind", "category"), _observer);

        Assert.Equal(1, outcome.Evaluations[^1].Metrics["accuracy"]);
        Assert.All(Weights(outcome.WeightsPath).Weight, weight => Assert.InRange(weight, -10, 10));
    }

    [Fact]
    public void Pixel_weights_follow_the_layout_that_the_network_reads()
    {
        // The classes differ only in one pixel's blue channel.
        var data = new MemoryDataset(300, 0, 100)
            .Image("image", 3, 2, 3, row =>
            {
                var pixels = new byte[18];
                new Random(row).NextBytes(pixels);
                pixels[11] = (byte)(row % 2 == 0 ? 255 : 0);
                return pixels;
            })
            .Integer("side", row => row % 2);

        var outcome = _bench.Train(
            data,
            """
            model: m
            dataset: memory
            input_features: [{ name: image, type: image, encoder: { type: flatten } }]
            output_features: [{ name: side, type: category }]
            """,
            _observer
        );

        Assert.Equal(1, outcome.Evaluations[^1].Metrics["accuracy"]);
    }

    [Fact]
    public void A_resumed_run_ends_in_the_same_bytes()
    {
        var config = Of("kind", "category") + "\ncheckpoints: { every_steps: 2 }";
        var expected = _bench.Train(Rows(), config, _observer);
        Assert.NotEmpty(_observer.Checkpoints);

        foreach (var (path, _) in _observer.Checkpoints)
        {
            using var observer = new RecordingObserver();
            var resumed = _bench.Train(Rows(), config, observer, path);
            Assert.Equal(
                TrainingBench.Sha256(expected.WeightsPath),
                TrainingBench.Sha256(resumed.WeightsPath)
            );
        }
    }

    [Fact]
    public void Validation_rows_evaluate_the_solution_before_the_model_trains_on_them()
    {
        static MemoryDataset Line(int validation, int test) =>
            new MemoryDataset(30, validation, test)
                .Number("a", row => row % 7)
                .Number("b", row => row % 5)
                .Text("city", row => row % 2 == 0 ? "rom" : "wien")
                .Number("number", row => (row % 7) + (row < 30 ? 0 : 3));
        var config = Of("number", "number") + "\ncheckpoints: { every_steps: 1 }";

        var without = _bench.Train(Line(0, 20), config, _observer);
        var with = _bench.Train(Line(20, 0), config, _observer);

        Assert.Equal(
            without.Evaluations.Single(e => e.Split == "test").Metrics["rmse"],
            with.Evaluations.Single(e => e.Split == "validation").Metrics["rmse"],
            1e-9
        );
        Assert.NotEqual(Weights(without.WeightsPath).Bias[0], Weights(with.WeightsPath).Bias[0]);
        using var observer = new RecordingObserver();
        var resumed = _bench.Train(Line(20, 0), config, observer, _observer.Checkpoints[^1].Path);
        Assert.Equal(
            TrainingBench.Sha256(with.WeightsPath),
            TrainingBench.Sha256(resumed.WeightsPath)
        );
    }

    [Fact]
    public void Rows_without_a_target_do_not_affect_the_following_rows()
    {
        static MemoryDataset Line(int gaps, int train) =>
            new MemoryDataset(train + gaps, 20)
                .Number("a", row => row % 7)
                .Number("b", row => row % 5)
                .Text("city", row => row % 2 == 0 ? "rom" : "wien")
                .Number("number", row =>
                    row >= train && row < train + gaps ? double.NaN : 50 + (row % 7)
                );

        var with = _bench.Train(Line(35, 70), Of("number", "number"), _observer);
        var without = _bench.Train(Line(0, 70), Of("number", "number"), _observer);

        Assert.Equal(
            without.Evaluations[0].Metrics["rmse"],
            with.Evaluations[0].Metrics["rmse"],
            1e-3
        );
    }

    [Fact]
    public void Progress_is_complete_only_at_the_end()
    {
        var outcome = _bench.Train(Rows(), Of("kind", "category"), _observer);

        var last = outcome.Progress!.Step;
        Assert.Equal(last, outcome.Progress.TotalSteps);
        Assert.DoesNotContain(_observer.Progress, progress =>
            progress.Step > 0 && progress.Step < last && progress.Step >= progress.TotalSteps
        );
    }

    [Fact]
    public void A_run_that_reaches_the_step_limit_says_so()
    {
        var config = Of("kind", "category") + "\ncheckpoints: { every_steps: 1 }";
        var converged = _bench.Train(Rows(), config, _observer);
        var path = _observer.Checkpoints[0].Path;
        var first = SafetensorsFile.Read(path);
        var nearLimit = first.Metadata.ToDictionary(
            entry => entry.Key,
            entry =>
                entry.Value.Replace(
                    "\"Step\":1,",
                    $"\"Step\":{NewtonTrainer.MaxSteps - 1},",
                    StringComparison.Ordinal
                )
        );
        new SafetensorsFile(first.Tensors, nearLimit).Write($"{path}.late");

        var stopped = _bench.Train(Rows(), config, _observer, $"{path}.late");

        Assert.Contains(NewtonTrainer.StepLimitNote, stopped.Notes);
        Assert.DoesNotContain(NewtonTrainer.StepLimitNote, converged.Notes);
    }

    [Fact]
    public void Training_stops_on_request() =>
        Assert.Throws<OperationCanceledException>(() =>
        {
            using var observer = new RecordingObserver { StopAfter = 1 };
            _bench.Train(Rows(), Of("kind", "category"), observer);
        });

    private void AssertWeights(string column, string type, double[] weight, double[] bias)
    {
        var outcome = _bench.Train(Rows(), Of(column, type), _observer);

        var (actualWeight, actualBias) = Weights(outcome.WeightsPath);
        Assert.Equal(weight, actualWeight, (x, y) => Math.Abs(x - y) < 2e-5);
        // With several classes, only differences between biases matter.
        var middle = actualBias.Length == 3 ? actualBias.Average() : 0;
        Assert.Equal(bias, actualBias, (x, y) => Math.Abs(x - y + middle) < 2e-5);
    }

    private static (double[] Weight, double[] Bias) Weights(string path)
    {
        var file = SafetensorsFile.Read(path);
        return (Read("weight"), Read("bias"));

        double[] Read(string name) =>
            [.. file.Get($"heads.y.0.{name}").AsSingles().ToArray().Select(w => (double)w)];
    }

    private static string Of(string column, string type) =>
        Yaml.Replace("COLUMN", column, StringComparison.Ordinal)
            .Replace("TYPE", type, StringComparison.Ordinal);

    private static MemoryDataset Rows()
    {
        string[] cities = ["basel", "wien", "rom"];
        static double A(int i) => (Math.Sin(i) * 3) + 5;
        static double B(int i) => Math.Cos(2 * i) + (0.5 * Math.Sin(i));
        static double Score(int i) =>
            A(i) - 5 + (2 * B(i)) + (i % 3 == 2 ? 1 : 0) + Math.Sin(9 * i);
        return new MemoryDataset(60)
            .Number("a", A)
            .Number("b", B)
            .Text("city", i => cities[i % 3])
            .Number("number", i => (2 * A(i)) - B(i) + (i % 3 == 1 ? 4 : 0) + Math.Cos(5 * i))
            .Boolean("flag", i => Score(i) > 0.3)
            .Text("kind", i => Score(i) > 1 ? "high"
                : Score(i) > -1 ? "mid"
                : "low");
    }
}
