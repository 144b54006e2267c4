using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

public sealed class ManyValuesTests : IDisposable
{
    private const int Products = 20_000;

    private static readonly MemoryDataset Shop = CreateShop();

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    // The noise has a standard deviation of 0.29, and a product's effect one of 1.15.
    [Theory]
    [InlineData("network", "product")]
    [InlineData("network", "product_id")]
    [InlineData("trees", "product")]
    public void An_ID_with_20000_values_is_learned_and_one_without_an_effect_does_no_harm(
        string model,
        string omitted
    )
    {
        var outcome = Train(
            Shop,
            $"model_type: {model}\ninput_features: {{ except: [{omitted}] }}"
        );

        Assert.InRange(Rmse(outcome), 0.29, 0.4);
        TrainingBench.CheckExport(outcome);
    }

    [Fact]
    public void The_refit_learns_IDs_that_only_validation_rows_have()
    {
        var data = new MemoryDataset(1_000, 200, 200)
            .Text("id", row => $"v{IdOf(row)}")
            .Number("y", row => IdOf(row) % 11);

        Assert.InRange(Rmse(Train(data, "input_features: all")), 0, 0.3);

        static int IdOf(int row) => row < 1_000 ? row % 200 : 200 + (row % 40);
    }

    [Fact]
    public void Cross_validation_of_trees_does_not_see_a_fold_through_the_target_means()
    {
        var outcome = Train(
            Shop,
            "model_type: trees\ntrees: { num_iterations: 30 }\ncross_validation: 2\ninput_features: [{ name: visitor, type: category }]"
        );

        Assert.All(outcome.FoldScores, fold => Assert.InRange(fold["rmse"], 1.17, 1.22));
        Assert.InRange(Rmse(outcome), 1.15, 1.23);
    }

    [Theory]
    [InlineData("model_type: trees\ntrees: { num_iterations: 40 }", "")]
    [InlineData("", "trainer: { max_steps: 5 }")]
    public void A_warm_start_keeps_what_its_version_knows_of_the_IDs(string model, string update)
    {
        var keys = $"{model}\ninput_features: {{ except: [product_id, visitor] }}";
        var first = Train(Shop, keys);

        var second = Train(
            Shop,
            $"{keys}\n{update}\nstart_from: before@1",
            TrainingBench.StartOf(first, Shop)
        );

        Assert.InRange(Rmse(second) / Rmse(first), 0.9, 1.05);
        TrainingBench.CheckExport(second);
    }

    [Fact]
    public void A_full_vocabulary_keeps_the_frequent_values_and_reports_the_other_rows()
    {
        var data = new MemoryDataset(48_000)
            .Text("id", row => row < 12_000 ? $"rare{row}" : $"frequent{row % 12_000}")
            .Number("y", row => row);

        var outcome = Train(
            data,
            "input_features: [{ name: id, type: category, preprocessing: { max_values: 12000 } }]"
        );

        Assert.Contains(outcome.Notes, note =>
            note.Contains("25% of the training rows (12,000)", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Frequent_values_are_counted_exactly_in_a_fraction_of_the_memory(bool areLast)
    {
        var random = new Random(1);
        var values = Enumerable
            .Range(0, 30_000)
            .Select(i => i % 3 == 0 ? $"z{random.Next(20)}" : $"a{i}")
            .OrderBy(value => areLast ? value : "", StringComparer.Ordinal)
            .ToList();

        var counts = new ValueCounter("id", 20) { MaxBytes = 32_000 }.Count(() => values);

        Assert.InRange(counts.Count, 20, 500);
        Assert.All(values.CountBy(value => value).Where(value => value.Value > 1), value =>
            Assert.Equal(value.Value, counts[value.Key])
        );
    }

    [Fact]
    public void A_run_that_keeps_its_listed_vocabularies_reads_an_id_as_a_number()
    {
        var config = TrainingConfigParser.Parse(Config("input_features: all")) with
        {
            DefaultsRevision = DefaultsRevisions.CountedVocabularies - 1,
        };

        var input = Assert.Single(TrainingPlanner.Plan(config, AsImported(Shop)).Model.Inputs);

        Assert.IsType<NumberTransform>(input.Transform);
    }

    [Fact]
    public void Tags_are_counted_beyond_the_lists_that_the_statistics_hold()
    {
        var data = new MemoryDataset(12_000, test: 600)
            .Text("tags", row => $"t{row % 60}; u{row}")
            .Number("y", row => row % 60);

        Assert.InRange(Rmse(Train(data, "input_features: [{ name: tags, type: tags }]")), 0, 1);
    }

    [Theory]
    [InlineData("input_features: [{ name: text, type: text }]")]
    [InlineData(
        "input_features: [{ name: text, type: text }]\ncombiner: { hidden: [8] }\ntrainer: { epochs: 5 }"
    )]
    [InlineData("input_features: [{ name: id, type: category }]\nmodel_type: trees")]
    public void A_table_that_is_large_and_streamed_gives_as_good_a_model(string keys)
    {
        var data = new MemoryDataset(3_000, 300, 300)
            .Text("text", row => $"word{row % 300} and more{row % 7}")
            .Text("id", row => $"v{row % 300}")
            .Number("y", row => row % 300 % 11);
        using var observer = new RecordingObserver();
        var job = _bench.Job(data, Config(keys)) with
        {
            Dataset = data.Manifest with { Bytes = 1L << 40 },
        };

        var streamed = TrainingBench
            .Engine(data, new TorchTrainingOptions { DatasetMemoryShare = 1e-9 })
            .Train(job, observer);

        Assert.Contains(streamed.Notes, note =>
            note.Contains("streamed", StringComparison.Ordinal)
        );
        Assert.InRange(Rmse(streamed), 0, Rmse(Train(data, keys)) + 0.15);
        TrainingBench.CheckExport(streamed);
    }

    [Fact]
    public void A_linear_model_distinguishes_a_missing_number_from_the_mean()
    {
        var data = new MemoryDataset(900, test: 90)
            .Number("x", row => row % 3 == 0 ? double.NaN : row % 10)
            .Number("y", row => row % 3 == 0 ? -20 : row % 10);

        var first = Train(data, "input_features: all");
        var second = Train(
            data,
            "input_features: all\nstart_from: before@1\ntrainer: { max_steps: 1 }",
            TrainingBench.StartOf(first, data)
        );

        Assert.All([first, second], outcome => Assert.InRange(Rmse(outcome), 0, 0.3));
        TrainingBench.CheckExport(second);
    }

    private static MemoryDataset CreateShop()
    {
        var random = new Random(1);
        double[] effects = [.. Enumerable.Range(0, Products).Select(_ => 4 * random.NextDouble())];
        return new MemoryDataset(4 * Products, test: 5_000)
            .Text("product", row => $"P{row % Products}")
            .Integer("product_id", row => row % Products)
            .Text("visitor", _ => $"V{random.Next(Products)}")
            .Number("y", row => effects[row % Products] + random.NextDouble());
    }

    private static string Config(string keys) =>
        $"model: m\ndataset: memory\noutput_features: [{{ name: y, type: number }}]\n{keys}";

    private static double Rmse(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(evaluation => evaluation.Split == "test").Metrics["rmse"];

    private TrainingOutcome Train(MemoryDataset data, string keys, StartInput? start = null)
    {
        using var observer = new RecordingObserver();
        return TrainingBench
            .Engine(data)
            .Train(
                _bench.Job(data, Config(keys), start: start) with
                {
                    Dataset = AsImported(data),
                },
                observer
            );
    }

    /// <summary>Returns the manifest with an import's statistics, which list only 100 values of a large column.</summary>
    private static DatasetManifest AsImported(MemoryDataset data)
    {
        var manifest = data.Manifest;
        var statistics = new DatasetStatistics(manifest.Schema, new StatisticsLimits());
        foreach (
            var batch in data.ReadShard(
                "0",
                manifest.Schema,
                [.. manifest.Schema.Select(column => column.Name)]
            )
        )
            statistics.Add(batch);
        return manifest with { Statistics = statistics.ToStatistics() };
    }
}
