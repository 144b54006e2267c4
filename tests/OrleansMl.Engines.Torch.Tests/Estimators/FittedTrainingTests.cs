using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class FittedTrainingTests : IDisposable
{
    private const string Yaml = """
        model: m
        dataset: memory
        input_features:
          - { name: age, type: number }
          - { name: city, type: category }
          - { name: member, type: binary }
        output_features: [{ name: bought, type: binary }]
        """;

    private const string Ensemble = """

        model_type: ensemble
        members:
          - { weight: 3, model_type: trees, trees: { num_iterations: 30, min_data_in_leaf: 4 } }
          - { trainer: { optimizer: { type: newton, penalty: 2 } } }
          - { combiner: { type: concat, hidden: [8] }, trainer: { epochs: 5 } }
        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void Models_of_all_kinds_are_averaged_in_one_file()
    {
        var data = Examples.Customers(300, 0, 100);
        var outcome = _bench.Train(data, Yaml + Ensemble, _observer);

        TrainingBench.CheckExport(outcome);
        Assert.InRange(outcome.Evaluations[^1].Metrics["accuracy"], 0.9, 1);
        var names = SafetensorsFile.Read(outcome.WeightsPath).Tensors.Select(t => t.Name).ToList();
        Assert.Contains("members.0.heads.bought.trees", names);
        Assert.Contains("members.1.heads.bought.0.weight", names);
        Assert.Contains("members.2.combiner.0.weight", names);
    }

    [Fact]
    public void Trees_record_both_losses_per_round_without_changing_the_model()
    {
        const string Trees =
            "\nmodel_type: trees\ntrees: { num_iterations: 12, min_data_in_leaf: 4, bagging_fraction: 0.8 }";
        var data = Examples.Customers(300, 100, 0);
        using var silent = new RecordingObserver();

        var recorded = _bench.Train(data, Yaml + Trees, _observer);
        var unrecorded = _bench.Train(
            data,
            Yaml + Trees + "\ntrainer: { log_every_steps: 1000 }",
            silent
        );

        Assert.Equal(
            unrecorded.Evaluations.Select(e => e.Metrics),
            recorded.Evaluations.Select(e => e.Metrics)
        );
        Assert.Equal(["train", "validation"], recorded.Evaluations.Select(e => e.Split));
        foreach (var evaluation in recorded.Evaluations)
        {
            var curve = _observer.Points.FindAll(point =>
                point.Series == evaluation.Split && point.Values.Count == 1
            );
            Assert.Equal(Enumerable.Range(1, 12), curve.Select(point => (int)point.Step));
            Assert.Equal(evaluation.Metrics["loss"], curve[^1].Values["loss"], 1e-5);
        }
    }

    [Fact]
    public void Each_row_is_evaluated_by_a_model_that_was_not_trained_on_it()
    {
        // Random labels: without folds, the trees would memorize every row.
        var random = new Random(3);
        var flags = Enumerable.Range(0, 400).Select(_ => random.Next(2) == 0).ToArray();
        var data = new MemoryDataset(300, 100)
            .Number("noise", row => random.NextDouble())
            .Boolean("flag", row => flags[row]);
        var outcome = _bench.Train(
            data,
            """
            model: m
            dataset: memory
            input_features: all
            output_features: [{ name: flag, type: binary }]
            model_type: trees
            trees: { min_data_in_leaf: 1 }
            cross_validation: 5
            """,
            _observer
        );

        var judged = outcome.Evaluations.Single(e => e.Split == "cross_validation");
        Assert.Equal(400, judged.Examples);
        Assert.InRange(judged.Metrics["accuracy"], 0.35, 0.65);
        Assert.InRange(judged.Spread["accuracy"], 0.001, 0.2);
        Assert.InRange(outcome.Evaluations[0].Metrics["accuracy"], 0.7, 1);
        var held = SafetensorsFile.Read(outcome.HeldOutPath);
        Assert.Equal([400, 1], held.Get("answers.flag").Shape);
        Assert.Equal(
            [.. flags.Select(flag => flag ? 1f : 0)],
            held.Get("truths.flag").AsSingles().ToArray()
        );
    }

    [Theory]
    [InlineData("log_loss", 0, 2)]
    [InlineData("log_loss", 9, 5)]
    [InlineData("accuracy", 0, 5)]
    public void A_trial_is_pruned_once_its_baseline_clearly_leads(
        string metric,
        double score,
        int folds
    )
    {
        var data = Examples.Customers(300);
        var config =
            Yaml + "\nmodel_type: trees\ntrees: { num_iterations: 3 }\ncross_validation: 5";
        var job = _bench.Job(data, config) with
        {
            CrossValidationOnly = true,
            Rival = new PruningBaseline(metric, [.. Enumerable.Repeat(score, 5)]),
        };

        var outcome = new TorchTrainingEngine(data, TimeProvider.System).Train(job, _observer);

        Assert.Equal(folds, outcome.FoldScores.Count);
        Assert.Equal(folds < 5, outcome.Paused);
        Assert.Equal(60 * folds, Assert.Single(outcome.Evaluations).Examples);
        Assert.Empty(_observer.Checkpoints);
    }

    [Fact]
    public void A_paused_and_resumed_run_ends_in_the_same_bytes()
    {
        var config = Yaml + Ensemble + "\ncross_validation: { folds: 4 }";
        var data = Examples.Customers(160);
        var expected = _bench.Train(data, config, _observer);

        using var first = new RecordingObserver();
        var paused = _bench.Train(data, config, first, pauses: [1, 3]);
        Assert.True(paused.Paused);
        using var second = new RecordingObserver();
        Assert.True(
            _bench.Train(data, config, second, first.Checkpoints[^1].Path, pauses: [1, 3]).Paused
        );
        using var third = new RecordingObserver();
        var resumed = _bench.Train(
            data,
            config,
            third,
            second.Checkpoints[^1].Path,
            pauses: [1, 3]
        );

        Assert.Equal(
            TrainingBench.Sha256(expected.OnnxPath),
            TrainingBench.Sha256(resumed.OnnxPath)
        );
        Assert.Equal(
            TrainingBench.Sha256(expected.HeldOutPath),
            TrainingBench.Sha256(resumed.HeldOutPath)
        );
        // One fold finished before the first pause, and two before the second.
        Assert.Equal(
            [1, 2, 1],
            new[] { first, second, third }.Select(o =>
                o.Points.Count(point => point.Series == "cross_validation")
            )
        );
    }

    [Theory]
    [InlineData(
        Ensemble
            + "\n  - { combiner: { type: concat, hidden: [8], dropout: 0.3 }, trainer: { epochs: 3 } }"
            + "\n  - { combiner: { type: kernel } }"
            + "\n  - { combiner: { type: concat, hidden: [6], dropout: 0.2 }, trainer: { epochs: 3 } }"
    )]
    [InlineData("\nmodel_type: trees\ntrees: { num_iterations: 30, early_stopping_rounds: 3 }")]
    public void Folds_and_members_on_several_cores_give_the_same_bytes_as_on_one(string model)
    {
        var config = Yaml + model + "\ncross_validation: 3";
        var data = Examples.Customers(160);
        var expected = _bench.Train(data, config, _observer);

        var parallel = new TorchTrainingEngine(data, TimeProvider.System).Train(
            _bench.Job(data, config) with
            {
                Cores = 3,
            },
            _observer
        );

        Assert.Equal(
            expected.Warnings!.Select(w => w.Message),
            parallel.Warnings!.Select(w => w.Message)
        );
        Assert.Equal(File.ReadAllBytes(expected.OnnxPath), File.ReadAllBytes(parallel.OnnxPath));
        Assert.Equal(
            File.ReadAllBytes(expected.HeldOutPath),
            File.ReadAllBytes(parallel.HeldOutPath)
        );
    }

    [Fact]
    public void Leakage_is_found_while_the_model_trains_on_another_core()
    {
        var data = new MemoryDataset(200, 0, 50)
            .Number("refund", row => (row % 2 * 1000) + row)
            .Number("age", row => row % 7)
            .Boolean("flag", row => row % 2 == 0);
        const string Config = """
            model: m
            dataset: memory
            input_features: all
            output_features: [{ name: flag, type: binary }]
            model_type: trees
            trees: { num_iterations: 3 }
            """;

        var outcome = new TorchTrainingEngine(data, TimeProvider.System).Train(
            _bench.Job(data, Config) with
            {
                Cores = 2,
            },
            _observer
        );

        Assert.Contains(outcome.Warnings!, warning => warning.Column == "refund");
    }

    [Fact]
    public void Trials_reuse_the_encoded_table_and_score_as_in_a_new_worker()
    {
        const string Trees = "model_type: trees\ntrees: { num_iterations: 9, ";
        var data = Examples.Customers(200);
        var worker = new TorchTrainingEngine(data, TimeProvider.System);
        (string Config, bool ReadsRows)[] trials =
        [
            (Trees + "min_data_in_leaf: 40 }\ncross_validation: 3", true),
            (Trees + "min_data_in_leaf: 2, early_stopping_rounds: 2 }\ncross_validation: 3", false),
            ("trainer: { optimizer: { type: newton } }\ncross_validation: 3", true),
            ("trainer: { optimizer: { type: newton, penalty: 9 } }\ncross_validation: 3", false),
            (Trees + "max_bin: 4, early_stopping_rounds: 2 }\ncross_validation: 3", false),
            (Trees + "extra_trees: true, early_stopping_rounds: 2 }\ncross_validation: 3", false),
            (Trees + "min_data_in_leaf: 2 }\ncross_validation: 4", true),
        ];

        foreach (var (config, readsRows) in trials)
        {
            var expected = Score(new TorchTrainingEngine(data, TimeProvider.System), config);
            var reads = data.Reads;
            Assert.Equal(expected, Score(worker, config));
            Assert.Equal(readsRows, data.Reads > reads);
        }

        byte[] Score(TorchTrainingEngine engine, string config)
        {
            var job = _bench.Job(data, $"{Yaml}\n{config}") with
            {
                IsTrial = true,
                CrossValidationOnly = true,
            };
            return File.ReadAllBytes(engine.Train(job, _observer).HeldOutPath);
        }
    }

    [Theory]
    [InlineData("group: customer", 300, 0, 0.85)]
    [InlineData("time: age", 250, 0.9, 1)]
    public void Folds_keep_groups_together_and_exclude_future_rows(
        string by,
        int answered,
        double least,
        double most
    )
    {
        // A customer's rows are alike, so one leaks the others.
        var data = new MemoryDataset(300)
            .Integer("customer", row => row % 30)
            .Number("age", row => row)
            .Number("place", row => row % 30 * 1000)
            .Boolean("flag", row => row % 30 * 7 % 11 < 5);
        var outcome = _bench.Train(
            data,
            $$"""
            model: m
            dataset: memory
            input_features: [{ name: place, type: number }]
            output_features: [{ name: flag, type: binary }]
            model_type: trees
            trees: { min_data_in_leaf: 1, num_leaves: 64 }
            cross_validation: { folds: 5, {{by}} }
            """,
            _observer
        );

        var judged = outcome.Evaluations.Single(e => e.Split == "cross_validation");
        Assert.Equal(answered, judged.Examples);
        Assert.InRange(judged.Metrics["accuracy"], least, most);
    }
}
