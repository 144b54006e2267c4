using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Estimators.Trees;

public sealed class TreesTests : IDisposable
{
    private const string Yaml = """
        model: m
        dataset: memory
        input_features:
          - { name: age, type: number }
          - { name: city, type: category }
          - { name: member, type: category }
          - { name: visits, type: number }
        output_features:
          - { name: bought, type: binary }
          - { name: spent, type: number }
          - { name: segment, type: category }
        model_type: trees
        trees: { num_iterations: 40, num_leaves: 8, min_data_in_leaf: 3, min_data_per_group: 5 }
        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void The_training_time_does_not_include_loading_the_rows()
    {
        var dataset = Examples.Customers(600, 0, 0);

        new TorchTrainingEngine(dataset, new ReadClock(dataset)).Train(
            _bench.Job(dataset, Yaml),
            _observer
        );

        Assert.NotEqual(0, dataset.Reads);
        Assert.Equal(0, _observer.Points[0].ElapsedSeconds);
    }

    [Fact]
    public void The_exported_model_matches_LightGBM_on_rows_with_missing_and_unseen_values()
    {
        const int Rows = 100_000;
        var outcome = _bench.Train(Examples.Customers(600, 0, 200), Yaml, _observer);
        Assert.InRange(outcome.Evaluations[^1].Metrics["bought_accuracy"], 0.9, 1);
        Assert.InRange(outcome.Evaluations[^1].Metrics["segment_accuracy"], 0.6, 1);

        var random = new Random(7);
        string?[] cities = ["Bern", "Oslo", "Rom", "Wien", "", null];
        var data = new MemoryDataset(Rows)
            .Number("age", _ => random.Next(5) == 0 ? double.NaN : random.NextDouble() * 120)
            .Text("city", _ => cities[random.Next(cities.Length)])
            .Boolean("member", _ => random.Next(3) switch
                {
                    0 => null,
                    1 => true,
                    _ => false,
                })
            .Integer("visits", _ => random.Next(-20, 40))
            .Boolean("bought", _ => true)
            .Number("spent", _ => 0)
            .Text("segment", _ => "gold");
        ModelPlan plan;
        using (var onnx = File.OpenRead(outcome.OnnxPath))
            plan = PlanFile.Find(onnx)!;
        var columns = data.ReadShard(
                "",
                [],
                [.. plan.Inputs.Select(i => i.Column), .. plan.Heads.Select(h => h.Column)]
            )
            .Single();
        var raw = new RawInputRecorder(plan, Rows);
        for (var row = 0; row < Rows; row++)
            raw.Add(columns.Columns, row);
        var rows = new TableLoader(data)
            .Load(plan, data.Manifest, ["memory"], TestContext.Current.CancellationToken)
            .Train;

        using var services = new ServiceCollection()
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, PlanSignature.Of(plan));
        var weights = SafetensorsFile.Read(outcome.WeightsPath);
        foreach (var head in plan.Heads)
        {
            var output = head.Type switch
            {
                FeatureType.Category => PlanSignature.ProbabilitiesOutput(head),
                FeatureType.Binary => PlanSignature.ProbabilityOutput(head),
                _ => head.Name,
            };
            var served = MemoryMarshal
                .Cast<byte, float>(session.Run(raw.ToTensors(), [output]).Single().Data.Span)
                .ToArray();

            var trees = HeadTrees.Read(weights.Get, ParameterNames.Head(head.Name));
            using var library = Booster.Read(trees.Text);
            double[] scores = [.. Enumerable.Range(0, Rows).SelectMany(_ => trees.Begin)];
            FittedTrees.Add(library, rows, 0, Rows, 0, -1, scores);
            var answers = FittedTrees.Answer(head, scores).Values;
            var scale = head.Type is FeatureType.Number ? head.TargetScale : 1;
            Assert.Equal(answers.Length, served.Length);
            Assert.InRange(answers.Zip(served, (a, b) => Math.Abs(a - b)).Max() / scale, 0, 1e-5);
            Assert.True(served.Distinct().Count() > 50);
            // Our parse of the model text, from which training resumes, also matches the library.
            Assert.Equal(scores, trees.Predict(rows), (a, b) => Math.Abs(a - b) < 1e-12);
        }
    }

    [Fact]
    public void Many_rows_get_the_predictions_that_LightGBM_gives_to_a_few_also_with_an_ID()
    {
        const int Ids = 600;
        const int Few = 1_000;
        const string Config = """
            model: m
            dataset: memory
            input_features: [{ name: id, type: category }, { name: x, type: number }]
            output_features: [{ name: y, type: number }]
            model_type: trees
            trees: { num_iterations: 8, min_data_per_group: 5 }
            """;
        var data = new MemoryDataset(30 * Ids)
            .Text("id", row => $"id {row % Ids}")
            .Number("x", row => row % 7 == 0 ? double.NaN : row % 11)
            .Number("y", row =>
                (row % Ids % 3) + ((row % Ids % 2 == 0 ? 1 : -1) * ((row % 11) - 5))
            );
        var plan = TrainingPlanner.Plan(Config, data.Manifest);
        var rows = new TableLoader(data)
            .Load(plan.Model, data.Manifest, ["memory"], TestContext.Current.CancellationToken)
            .Train;

        using var model = new TreeTrainer(plan, threads: 1, new TreesState()).Fit(
            rows,
            null,
            (_, _) => true
        )!;

        var byLibrary = Enumerable
            .Range(0, rows.Rows / Few)
            .SelectMany(part => model.Predict(rows, part * Few, Few)[0].Values);
        Assert.Equal(byLibrary, model.Predict(rows, 0, rows.Rows)[0].Values, (a, b) =>
            Math.Abs(a - b) < 1e-5
        );
        var trees = model.Trained.Trees!["y"].Trees;
        Assert.Contains(trees, tree => tree.Features.Contains(1));
        Assert.Contains(trees, tree =>
            tree.Features.Index()
                .Any(split => split.Item == 0 && tree.ListCategories(split.Index)[^1] > 256)
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData(", feature_fraction: 0.6, bagging_fraction: 0.7")]
    [InlineData(", extra_trees: true")]
    [InlineData(", early_stopping_rounds: 6, learning_rate: 0.5")]
    public void A_resumed_run_ends_in_the_same_bytes(string more)
    {
        var config =
            Yaml.Replace(", min_data_per_group: 5 }", $"{more} }}", StringComparison.Ordinal)
            + "\ncheckpoints: { every_steps: 17 }";
        var data = Examples.Customers(300, 80);
        var expected = _bench.Train(data, config, _observer);
        Assert.True(_observer.Checkpoints.Count > 1);

        foreach (var (path, _) in _observer.Checkpoints)
        {
            using var observer = new RecordingObserver();
            var resumed = _bench.Train(data, config, observer, path);
            Assert.Equal(
                TrainingBench.Sha256(expected.OnnxPath),
                TrainingBench.Sha256(resumed.OnnxPath)
            );
        }
    }

    [Fact]
    public void Predictions_are_monotonic_in_a_constrained_input()
    {
        static double Noisy(int row) => (row % 50) + (Math.Sin(row * 31) * 30);
        var data = new MemoryDataset(400).Number("size", row => row % 50).Number("price", Noisy);
        var outcome = _bench.Train(
            data,
            """
            model: m
            dataset: memory
            input_features: all
            output_features: [{ name: price, type: number }]
            model_type: trees
            trees: { min_data_in_leaf: 2, monotone_constraints: { size: 1 } }
            """,
            _observer
        );

        var trees = HeadTrees.Read(SafetensorsFile.Read(outcome.WeightsPath).Get, "heads.price");
        double[] answers =
        [
            .. Enumerable
                .Range(0, 50)
                .Select(size => trees.Trees.Sum(tree => tree.Predict([size]))),
        ];
        Assert.Equal(answers.Order(), answers);
        Assert.True(answers[^1] > answers[0]);
    }

    [Fact]
    public void With_too_few_rows_for_a_split_the_model_predicts_a_constant()
    {
        var data = new MemoryDataset(8)
            .Number("size", row => row)
            .Boolean("large", row => row % 4 == 0);
        var outcome = _bench.Train(
            data,
            """
            model: m
            dataset: memory
            input_features: all
            output_features: [{ name: large, type: binary }]
            model_type: trees
            trees: { min_data_in_leaf: 20 }
            """,
            _observer
        );

        Assert.Equal(0.75, outcome.Evaluations[0].Metrics["accuracy"]);
        Assert.Equal(
            outcome.Evaluations[0].Baseline["log_loss"],
            outcome.Evaluations[0].Metrics["log_loss"],
            6
        );
    }

    [Fact]
    public void A_warm_start_keeps_its_trees_and_fits_their_residuals()
    {
        var data = Examples.Customers(600, 0, 200);
        var first = _bench.Train(data, Yaml, _observer);
        // A new first column shifts the feature indices of the earlier trees.
        var more =
            Yaml.Replace(
                "input_features:",
                """
                start_from: before@1
                input_features:
                  - { name: taste, type: vector }
                """,
                StringComparison.Ordinal
            ) + "\ncheckpoints: { every_steps: 17 }";
        var start = TrainingBench.StartOf(first, data);
        var outcome = _bench.Train(data, more, _observer, start: start);

        var (then, now) = (Test(first), Test(outcome));
        Assert.True(now["spent_rmse"] < then["spent_rmse"]);
        Assert.Equal(then["spent_r2"] - now["spent_r2"], now["spent_forgetting"], 6);
        Assert.Contains("Warm start from before@1; new: the input 'taste'.", outcome.Notes);
        Assert.Equal(80, Trees(outcome).Count);
        Assert.Equal(
            Trees(first).Select(tree => tree.Leaves),
            Trees(outcome).Take(40).Select(tree => tree.Leaves)
        );
        // No tree would make it better: the version's own are kept, and nothing is forgotten.
        var same = _bench.Train(
            Examples.Customers(600, 100, 200),
            more.Replace(
                "num_iterations: 40",
                "num_iterations: 40, early_stopping_rounds: 3, learning_rate: 1, lambda_l2: 1e9",
                StringComparison.Ordinal
            ),
            _observer,
            start: start
        );
        Assert.InRange(Test(same)["spent_forgetting"], -0.01, 0.01);

        using var observer = new RecordingObserver();
        var resumed = _bench.Train(data, more, observer, _observer.Checkpoints[2].Path, start);
        Assert.Equal(
            TrainingBench.Sha256(outcome.OnnxPath),
            TrainingBench.Sha256(resumed.OnnxPath)
        );

        static IReadOnlyList<DecisionTree> Trees(TrainingOutcome outcome) =>
            HeadTrees.Read(SafetensorsFile.Read(outcome.WeightsPath).Get, "heads.spent").Trees;
        static IReadOnlyDictionary<string, double> Test(TrainingOutcome outcome) =>
            outcome.Evaluations.Single(evaluation => evaluation.Split == "test").Metrics;
    }

    /// <summary>Advances only when a shard is read.</summary>
    private sealed class ReadClock(MemoryDataset dataset) : TimeProvider
    {
        public override long GetTimestamp() => dataset.Reads * TimestampFrequency;
    }
}
