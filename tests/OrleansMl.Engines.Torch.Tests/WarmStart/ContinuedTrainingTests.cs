using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.WarmStart;

public sealed class ContinuedTrainingTests : IDisposable
{
    private const string First = """
        model: people
        dataset: memory
        input_features:
          - { name: age, type: number }
          - { name: city, type: category }
        combiner: { hidden: [16] }
        output_features: [{ name: group, type: category }]
        trainer: { epochs: 30, batch_size: 20, optimizer: { type: adam, learning_rate: 0.01 } }
        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void New_columns_values_and_classes_do_not_change_the_versions_predictions()
    {
        var start = Train(People(300), First);
        var grown = People(300, 100);
        var outcome = _bench.Train(
            grown,
            $$"""
            model: people
            dataset: memory
            start_from: before@1
            input_features:
              - { name: shoe, type: number }
              - { name: age, type: number }
              - { name: city, type: category }
            output_features: [{ name: group, type: category }]
            trainer: { max_steps: 1, optimizer: { type: sgd, learning_rate: 0.000001 } }
            """,
            _observer,
            start: start.Start
        );
        var test = outcome.Evaluations.Single(e => e.Split == "test");
        Assert.Equal(["child", "elder", "worker"], test.Labels);
        var before = test.Parts.Single(part => part is { From: 1, Until: 1 });
        var then = start.Outcome.Evaluations.Single(e => e.Split == "test");
        Assert.Equal(then.Examples, before.Examples);
        // The metrics of a positive class exist only while there are two classes.
        foreach (var metric in new[] { "loss", "log_loss", "accuracy", "macro_f1" })
            Assert.Equal(then.Metrics[metric], before.Before[metric], 0.0001);
        Assert.Equal(0, test.Metrics["forgetting"]);
        // The earlier model never predicted the new class.
        Assert.Equal(0, test.RecallBefore["elder"]);
        Assert.Contains(
            "Warm start from before@1; new: the input 'shoe', the class 'elder'.",
            outcome.Notes
        );
    }

    [Fact]
    public void Earlier_rows_are_replayed_in_the_proportions_of_the_whole_dataset()
    {
        var start = Train(People(300), First);
        const string Learn = """
            model: people
            dataset: memory
            start_from: before@1
            rows: new
            replay: REPLAY
            input_features: [{ name: age, type: number }, { name: city, type: category }]
            output_features: [{ name: group, type: category }]
            trainer: { epochs: 10, batch_size: 20, optimizer: { type: adam, learning_rate: 0.01 } }
            """;
        var forgot = Test("0");
        var kept = Test("40");
        // The 100 new rows are all 'elder'; the earlier rows have two other classes.
        Assert.Equal(70, forgot.Train.Examples);
        Assert.Equal(70 + 40, kept.Train.Examples);
        Assert.Equal([20L, 70L, 20L], kept.Train.ConfusionMatrix.Select(row => row.Sum()));
        Assert.True(kept.Test.Metrics["accuracy"] > 0.85, $"{kept.Test.Metrics["accuracy"]}");
        Assert.InRange(kept.Test.Metrics["forgetting"], -0.1, 0.15);

        (Contracts.Training.Evaluation Train, Contracts.Training.Evaluation Test) Test(
            string replay
        )
        {
            var outcome = _bench.Train(
                People(300, 100),
                Learn.Replace("REPLAY", replay, StringComparison.Ordinal),
                _observer,
                start: start.Start
            );
            return (
                outcome.Evaluations.Single(e => e.Split == "train"),
                outcome.Evaluations.Single(e => e.Split == "test")
            );
        }
    }

    [Fact]
    public void The_first_Adam_step_after_unfreezing_moves_weights_by_the_learning_rate()
    {
        var start = Train(People(300), First);

        // One step per epoch, so that the trunk takes exactly one step.
        var outcome = _bench.Train(
            People(300, 100),
            """
            model: people
            dataset: memory
            start_from: { model: before@1, take: trunk, unfreeze_after: 20, rates: { trunk: 0 } }
            input_features: [{ name: age, type: number }, { name: city, type: category }]
            output_features: [{ name: group, type: category }]
            trainer: { epochs: 21, batch_size: 280, optimizer: { type: adam, learning_rate: 0.001 } }
            """,
            _observer,
            start: start.Start
        );

        var rate = _observer.Points.Last(point => point.Series == "step").Values["learning_rate"];
        var moves = Biases(start.Start.WeightsPath)
            .Zip(Biases(outcome.WeightsPath), (a, b) => Math.Abs(a - b));
        Assert.Equal(1, moves.Max() / rate, 0.02);

        static float[] Biases(string path) =>
            SafetensorsFile.Read(path).Get("combiner.0.bias").AsSingles().ToArray();
    }

    [Fact]
    public void The_class_weighted_loss_does_not_depend_on_the_evaluation_batches()
    {
        // Two-row batches often hold only children, whose weight is 0.
        var config = First
            .Replace(
                "group, type: category",
                "group, type: category, loss: { class_weights: { child: 0, elder: 9 } }",
                StringComparison.Ordinal
            )
            .Replace(
                "epochs: 30, batch_size: 20",
                "max_steps: 60, batch_size: 2, evaluation_batch_size: ROWS",
                StringComparison.Ordinal
            );

        Assert.Equal(TestLoss("1000"), TestLoss("2"), 1e-5);

        double TestLoss(string rows) =>
            Train(People(300, 100), config.Replace("ROWS", rows, StringComparison.Ordinal))
                .Outcome.Evaluations.Single(e => e.Split == "test")
                .Metrics["loss"];
    }

    [Fact]
    public void Frozen_parts_stay_unchanged_until_they_are_unfrozen()
    {
        var start = Train(People(300), First);
        var before = SafetensorsFile.Read(start.Start.WeightsPath);
        foreach (var (thaw, stays) in new[] { ("", true), ("unfreeze_after: 1, ", false) })
        {
            var outcome = _bench.Train(
                People(300, 100),
                $$"""
                model: people
                dataset: memory
                start_from: { model: before@1, take: trunk, {{thaw}}rates: { trunk: 0 } }
                input_features: [{ name: age, type: number }, { name: city, type: category }]
                output_features: [{ name: group, type: category }]
                trainer: { epochs: 2 }
                """,
                _observer,
                start: start.Start
            );
            var after = SafetensorsFile.Read(outcome.WeightsPath);
            Assert.Equal(
                stays,
                before
                    .Get("combiner.0.weight")
                    .AsSingles()
                    .SequenceEqual(after.Get("combiner.0.weight").AsSingles())
            );
            Assert.Equal([3L, 16L], after.Get("heads.group.0.weight").Shape);
        }
    }

    [Fact]
    public void The_optimizer_state_is_carried_over_on_request()
    {
        const string Keep = "optimizer: { type: adam, keep: true, learning_rate: 0.01 }";
        var start = Train(
            People(300),
            First.Replace(
                "optimizer: { type: adam, learning_rate: 0.01 }",
                Keep,
                StringComparison.Ordinal
            )
        );
        var before = SafetensorsFile.Read(start.Start.WeightsPath);
        // 210 training rows in batches of 20, thirty times.
        Assert.Equal("330", before.Metadata["optimizer_steps"]);
        var outcome = _bench.Train(
            People(300, 100),
            $$"""
            model: people
            dataset: memory
            start_from: before@1
            input_features: [{ name: age, type: number }, { name: city, type: category }]
            output_features: [{ name: group, type: category }]
            trainer: { epochs: 1, max_steps: 1, batch_size: 20, {{Keep}} }
            """,
            _observer,
            start: start.Start
        );
        var after = SafetensorsFile.Read(outcome.WeightsPath);
        Assert.Equal("331", after.Metadata["optimizer_steps"]);
        // One step changes a running mean of a thousand by a thousandth.
        var then = before.Get("optimizer.second_moment.combiner.0.weight").AsSingles();
        var now = after.Get("optimizer.second_moment.combiner.0.weight").AsSingles();
        Assert.True(now[0] >= then[0] * 0.998f, $"{then[0]} {now[0]}");
        Assert.Equal([3L, 16L], after.Get("optimizer.first_moment.heads.group.0.weight").Shape);
    }

    [Fact]
    public void An_interrupted_run_with_consolidation_ends_in_the_same_bits()
    {
        var start = Train(People(300), First);
        const string Config = """
            model: people
            dataset: memory
            start_from: { model: before@1, rates: { inputs: 0, combiner: 0.1 }, unfreeze_after: 2 }
            rows: new
            replay: 30
            consolidation: 10
            distillation: 0.5
            input_features: [{ name: age, type: number }, { name: city, type: category }]
            output_features: [{ name: group, type: category }]
            trainer: { epochs: 4, batch_size: 16 }
            checkpoints: { every_steps: 7 }
            """;
        var people = People(300, 100);
        var whole = _bench.Train(people, Config, _observer, start: start.Start);
        var resumed = _bench.Train(
            people,
            Config,
            _observer,
            _observer.Checkpoints[1].Path,
            start.Start
        );
        Assert.Equal(
            TrainingBench.Sha256(whole.WeightsPath),
            TrainingBench.Sha256(resumed.WeightsPath)
        );
        // A checkpoint is tied to the version that its run warm-started from.
        Assert.Throws<InvalidInputException>(() =>
            _bench.Train(
                people,
                Config,
                _observer,
                _observer.Checkpoints[1].Path,
                start.Start with
                {
                    Version = "other@1",
                }
            )
        );
    }

    /// <summary>The first version knows children and workers of two cities, the second brings elders, all of a third one.</summary>
    private static MemoryDataset People(params int[] versions)
    {
        double Age(int row) => row < 300 ? 5 + (row * 7919 % 55) : 65 + (row % 30);
        return MemoryDataset
            .OfVersions(versions)
            .Number("age", Age)
            .Number("shoe", row => 30 + (row % 17))
            .Text("city", row => row >= 300 ? "Rom"
                : row % 2 == 0 ? "Bern"
                : "Oslo")
            .Text("group", row => Age(row) < 20 ? "child"
                : Age(row) < 65 ? "worker"
                : "elder");
    }

    private (TrainingOutcome Outcome, WarmStartInput Start) Train(
        MemoryDataset dataset,
        string config
    )
    {
        var outcome = _bench.Train(dataset, config, _observer);
        _observer.Checkpoints.Clear();
        return (outcome, TrainingBench.StartOf(outcome, dataset));
    }
}
