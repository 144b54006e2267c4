using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Training;

public sealed class StreamedTrainingTests : IDisposable
{
    /// <summary>Too little for the tables below; the shuffle buffer then holds about 100 rows.</summary>
    private const long Limit = 24_000;

    private const string Columns = """
        model: sorted
        dataset: memory
        input_features: [{ name: x, type: number }, { name: y, type: number }, { name: shop, type: category }]
        output_features: [{ name: label, type: category }]

        """;

    private const string Network = """
        combiner: { type: concat, hidden: [8] }
        trainer: { epochs: 2, batch_size: 32, optimizer: { type: adam, learning_rate: 0.01 } }

        """;

    private const string Linear = "trainer: { optimizer: { type: newton } }";
    private const string Trees = "model_type: trees\ntrees: { num_iterations: 5, max_bin: 15 }";

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void A_network_learns_a_label_sorted_table_as_well_as_in_memory_and_says_that_it_streamed()
    {
        var data = Sorted(new MemoryDataset(9_000, 500, 900));
        var (streamed, held) = (Train(data, Network), Train(data, Network, limit: null));

        Assert.Equal(Test(held).Metrics["log_loss"], Test(streamed).Metrics["log_loss"], 0.02);
        Assert.Contains(streamed.Notes, note => note.Contains("streamed from disk"));
        Assert.Contains(streamed.Notes, note => note.Contains("were not removed"));
        Assert.DoesNotContain(held.Notes, note => note.Contains("streamed"));
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(streamed.OnnxPath)!, "rows-*"));
        TrainingBench.CheckExport(streamed);
    }

    [Fact]
    public void A_linear_model_has_the_weights_of_one_in_memory_and_large_splits_are_scored_on_a_sample()
    {
        var data = Sorted(new MemoryDataset(9_000, 1_500, 2_000));
        var (streamed, held) = (Train(data, Linear), Train(data, Linear, limit: null));

        Assert.Equal(Weights(held), Weights(streamed));
        Assert.Equal([1_000L, 1_000, 1_000], streamed.Evaluations.Select(e => e.Examples));
        Assert.Equal(Test(held).Metrics["accuracy"], Test(streamed).Metrics["accuracy"], 0.04);
        Assert.Contains(streamed.Notes, note => note.Contains($"of the {2_000:N0} test rows"));
    }

    // Rows in memory take the solver's sparse path, and streamed rows its dense path.
    [Fact]
    public void A_linear_model_of_hashed_text_has_the_weights_of_one_in_memory()
    {
        var data = Sorted(new MemoryDataset(900, 100, 100))
            .Text("note", row => $"word{row % 11} term{row % 17} class{Math.Min(row / 300, 2)}");
        const string Config =
            """
                model: sorted
                dataset: memory
                input_features: [{ name: x, type: number }, { name: note, type: text, preprocessing: { hash_buckets: 4096 } }, { name: shop, type: category }]
                output_features: [{ name: label, type: category }]

                """ + Linear;

        var (streamed, held) = (TrainWith(limit: 200_000), TrainWith(limit: null));

        Assert.Contains(streamed.Notes, note => note.Contains("streamed from disk"));
        Assert.Equal(Weights(held), Weights(streamed));

        TrainingOutcome TrainWith(long? limit)
        {
            using var observer = new RecordingObserver();
            var job = _bench.Job(data, Config) with { MemoryLimitBytes = limit };
            return Engine(data).Train(job, observer);
        }
    }

    [Theory]
    [InlineData(Linear)]
    [InlineData("trainer: { epochs: 3, optimizer: { learning_rate: 0.05 } }")]
    public void A_model_with_a_vocabulary_can_be_streamed(string model)
    {
        var data = Sorted(new MemoryDataset(900, 100, 100))
            .Text("note", row => $"word{row % 11} term{row % 17} class{Math.Min(row / 300, 2)}");
        var config = $$"""
            model: sorted
            dataset: memory
            input_features: [{ name: note, type: text, preprocessing: { vocabulary_size: 500 } }, { name: shop, type: category }]
            output_features: [{ name: label, type: category }]
            {{model}}
            """;
        using var observer = new RecordingObserver();

        var streamed = Engine(data)
            .Train(_bench.Job(data, config) with { MemoryLimitBytes = 200_000 }, observer);

        Assert.Contains(streamed.Notes, note => note.Contains("streamed from disk"));
        Assert.InRange(streamed.Evaluations[0].Metrics["accuracy"], 0.95, 1);
    }

    [Theory]
    [InlineData(Trees)]
    [InlineData(
        "model_type: ensemble\nmembers:\n  - { model_type: trees, trees: { num_iterations: 3 } }\n  - { "
            + Linear
            + " }"
    )]
    public void Trees_that_are_binned_from_disk_are_those_of_a_table_in_memory(string model)
    {
        // The bins are chosen from at least 1,000 rows: here, from all.
        var data = Sorted(new MemoryDataset(990, 300, 300));
        var (streamed, held) = (Train(data, model), Train(data, model, limit: null));

        Assert.Contains(streamed.Notes, note => note.Contains("streamed from disk"));
        Assert.Equal(TrainingBench.Sha256(held.OnnxPath), TrainingBench.Sha256(streamed.OnnxPath));
    }

    [Fact]
    public void A_resumed_run_has_the_same_weights_or_says_that_the_limit_changed_them()
    {
        var data = Sorted(new MemoryDataset(3_000, 300, 300));
        const string Config = Network + "checkpoints: { every_steps: 50 }";
        using var observer = new RecordingObserver();
        var whole = Engine(data).Train(Job(data, Config, Limit), observer);

        var checkpoint = observer.Checkpoints[1].Path;
        var resumed = Train(data, Config, change: job => job with { ResumeFrom = checkpoint });
        var moved = Train(data, Config, limit: null, job => job with { ResumeFrom = checkpoint });

        Assert.Equal(Weights(whole), Weights(resumed));
        Assert.DoesNotContain(resumed.Notes, note => note.Contains("another memory limit"));
        Assert.Contains(moved.Notes, note => note.Contains("another memory limit"));
    }

    [Fact]
    public void New_and_replayed_rows_are_streamed_and_scored_by_version()
    {
        var first = Sorted(MemoryDataset.OfVersions(3_000));
        var start = TrainingBench.StartOf(Train(first, Network), first);
        var data = Sorted(MemoryDataset.OfVersions(3_000, 3_000));
        const string Config = """
            start_from: before@1
            rows: new
            replay: 600
            trainer: { epochs: 1, batch_size: 32 }
            """;

        var streamed = Train(data, Config, change: job => job with { Start = start });
        var held = Train(data, Config, limit: null, job => job with { Start = start });

        Assert.Equal(held.Progress!.Step, streamed.Progress!.Step);
        Assert.Equal([500L, 500], Test(streamed).Parts.Select(part => part.Examples));
        Assert.Equal(Test(held).Metrics["accuracy"], Test(streamed).Metrics["accuracy"], 0.04);
    }

    [Fact]
    public void A_slot_of_a_distributed_run_streams_its_part_of_the_rows()
    {
        var data = Sorted(new MemoryDataset(2_700, 300, 300));
        var outcome = Train(data, Network + "workers: { count: 3 }", change: job =>
            job with
            {
                Part = new TrainingPart(0, 3),
            }
        );

        Assert.Contains(outcome.Notes, note => note.Contains("streamed from disk"));
        Assert.Equal([900L, 300, 300], outcome.Evaluations.Select(e => e.Examples));
    }

    [Fact]
    public void Cross_validation_of_a_table_beyond_the_limit_is_rejected()
    {
        var error = Assert.Throws<InvalidInputException>(() =>
            Train(Sorted(new MemoryDataset(3_000)), Network + "cross_validation: 3")
        );
        Assert.Contains("cross_validation.max_rows", error.Message);
        Assert.Contains("Workers:MemoryLimitBytes", error.Message);
    }

    [Theory]
    [InlineData(Linear)]
    [InlineData(Trees)]
    [InlineData(
        "model_type: ensemble\nmembers:\n  - { model_type: trees, trees: { num_iterations: 3, max_bin: 15 } }\n  - { combiner: { type: kernel, centers: 50 } }\n  - { trainer: { epochs: 1 } }"
    )]
    public void Folds_on_a_sample_leave_the_final_model_to_all_rows_even_if_they_are_streamed(
        string model
    )
    {
        const string Folds = "\ncross_validation: { folds: 4, max_rows: 1000 }";
        var data = Sorted(new MemoryDataset(9_000, 1_500, 900));

        var whole = Train(data, model + "\ncross_validation: 2", limit: null);
        var sampled = Train(data, model + Folds, limit: null);
        var streamed = Train(data, model + Folds, limit: 100_000);

        Assert.Equal(Weights(whole), Weights(sampled));
        Assert.InRange(sampled.Evaluations[1].Examples, 900, 1_000);
        Assert.Equal(sampled.Evaluations[1].Metrics, streamed.Evaluations[1].Metrics);
        Assert.Equal(Test(whole).Metrics["log_loss"], Test(streamed).Metrics["log_loss"], 0.02);
        Assert.Contains(streamed.Notes, note => note.Contains("streamed from disk"));
        Assert.Contains(streamed.Notes, note => note.Contains($"of the {10_500:N0} rows"));
        TrainingBench.CheckExport(streamed);
    }

    [Fact]
    public void Trees_that_stopped_early_on_a_sample_get_more_rounds_on_all_rows()
    {
        const string Stopping = """
            model_type: trees
            trees: { num_iterations: 300, early_stopping_rounds: 5, num_leaves: 4, learning_rate: 0.3 }
            cross_validation: { folds: 4, tried: 1, max_rows: 1000 }
            """;

        var outcome = Train(Sorted(new MemoryDataset(16_000)), Stopping, limit: null);

        var trees = HeadTrees.Read(SafetensorsFile.Read(outcome.WeightsPath).Get, "heads.label");
        Assert.InRange(trees.Count / 3 / outcome.Length, 7.5, 9);
    }

    [Theory]
    [InlineData(20_011, 7)]
    [InlineData(20_000, 100)]
    [InlineData(50, 64)]
    public void An_epoch_has_every_row_once_and_each_stretch_of_it_covers_the_table(
        int rows,
        int batchSize
    )
    {
        var data = new MemoryDataset(rows).Number("x", row => row % 3).Number("row", row => row);
        const string Config = """
            model: rows
            dataset: memory
            input_features: [{ name: x, type: number }]
            output_features: [{ name: row, type: number }]
            """;
        var job = _bench.Job(data, Config);
        var plan = TrainingPlanner.Plan(Config, data.Manifest);
        Directory.CreateDirectory(job.ScratchDirectory);
        using var observer = new RecordingObserver();
        using var placement = new TablePlacement(
            job,
            plan,
            new MemoryBudget(200_000, 1e-6),
            observer
        );
        var table = new TableLoader(data, placement)
            .Load(plan.Model, data.Manifest, job.ShardPaths, observer.Stop)
            .Train;
        var length = new TrainingLength(rows, plan.Trainer with { BatchSize = batchSize });
        var buffer = new ShuffleBuffer(table, rows: null, plan.Model, length, seed: 1);

        var (first, second) = (Epoch(0), Epoch(1));

        Assert.Equal(Enumerable.Range(0, rows), first.Order());
        Assert.Equal(Enumerable.Range(0, rows), second.Order());
        Assert.NotEqual(first, second);
        Assert.All(first.Chunk(2_500).Where(chunk => chunk.Length == 2_500), chunk =>
            Assert.Equal(0.5, chunk.Average() / rows, 0.03)
        );

        List<int> Epoch(int epoch)
        {
            var values = ((TargetColumn.Number)buffer.Table.Targets[0]).Values;
            List<int> seen = [];
            for (var step = 0; step < length.StepsPerEpoch; step++)
            {
                foreach (var row in buffer.RowsOf((epoch * length.StepsPerEpoch) + step))
                    seen.Add((int)values[row][0]);
            }
            return seen;
        }
    }

    /// <summary>Adds columns in which the training rows of the first version are sorted by their three classes.</summary>
    private static MemoryDataset Sorted(MemoryDataset data)
    {
        var first = data.Manifest.Shards[0].Rows;
        var sortedRows = (int)Math.Min(first, data.Manifest.Statistics[0].Rows);
        return data.Number("x", row => Class(row) + Noise(row, 1))
            .Number("y", row => (Class(row) % 2) + Noise(row, 2))
            .Text("shop", row => $"shop {row % 7}")
            .Text("label", row => $"class {Class(row)}");

        int Class(int row) => row < sortedRows ? row * 3 / sortedRows : row % 3;

        static double Noise(int row, int column) =>
            3 * SplitMix64.For(column, RandomPurpose.Initialization, row).NextDouble();
    }

    private static Evaluation Test(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(evaluation => evaluation.Split == "test");

    private static string Weights(TrainingOutcome outcome) =>
        TrainingBench.Sha256(outcome.WeightsPath);

    private static TorchTrainingEngine Engine(MemoryDataset data) => new(data, TimeProvider.System);

    private TrainingJob Job(MemoryDataset data, string model, long? limit) =>
        _bench.Job(data, Columns + model) with
        {
            MemoryLimitBytes = limit,
        };

    private TrainingOutcome Train(
        MemoryDataset data,
        string model,
        long? limit = Limit,
        Func<TrainingJob, TrainingJob>? change = null
    )
    {
        using var observer = new RecordingObserver();
        var job = Job(data, model, limit);
        return Engine(data).Train(change?.Invoke(job) ?? job, observer);
    }
}
