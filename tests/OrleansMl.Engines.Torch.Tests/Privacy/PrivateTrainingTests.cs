using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Privacy;

public sealed class PrivateTrainingTests : IDisposable
{
    private const string Secret = "canary-value";

    private const string Config = """
        model: m
        dataset: memory
        input_features: [{ name: x, type: number }, { name: city, type: category }, { name: note, type: text }]
        output_features: [{ name: label, type: category }]
        privacy: { epsilon: 4 }
        trainer: { epochs: 3, batch_size: 100, optimizer: { learning_rate: 0.1 }, log_every_steps: 5 }
        """;

    private static readonly string Declared = Config.Replace(
        "epsilon: 4",
        "epsilon: 4, columns: { x: { min: 0, max: 100 }, city: { values: [Bern] }, label: { values: [low, high] } }",
        StringComparison.Ordinal
    );

    private static readonly PrivacyPolicy Policy = new()
    {
        Epsilon = 10,
        Rows = 1_000,
        Columns = new Dictionary<string, PublicColumn>
        {
            ["x"] = new() { Min = 0, Max = 100 },
            ["city"] = new() { Values = ["Bern", "Oslo"] },
            ["label"] = new() { Values = ["low", "high"] },
        },
    };

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void A_model_of_a_private_dataset_learns_and_its_files_and_reports_hold_no_row()
    {
        using var observer = new RecordingObserver();
        var outcome = TrainPrivately(Rows(row => row % 100 < 50 ? "low" : "high"), observer);

        TrainingBench.CheckExport(outcome);
        var test = Assert.Single(outcome.Evaluations);
        Assert.InRange(test.Metrics["accuracy"], 0.75, 1);
        Assert.Equal(700, test.Examples);
        Assert.Equal(
            ["epsilon", "learning_rate"],
            observer.Points.SelectMany(p => p.Values.Keys).Distinct().Order()
        );
        Assert.InRange(observer.Points.Last(p => p.Series == "train").Values["epsilon"], 3.9, 4);

        var golden = Core.Inference.GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));
        string[] published =
        [
            JsonSerializer.Serialize(outcome),
            Encoding.UTF8.GetString(File.ReadAllBytes(outcome.OnnxPath)),
            .. golden.Inputs.Select(input => Encoding.UTF8.GetString(input.Data.Span)),
        ];
        Assert.All(published, text =>
            Assert.DoesNotContain(Secret, text, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Without_a_declared_class_in_any_row_the_weights_are_noise_of_the_calibrated_size()
    {
        const string OneStep =
            "trainer: { max_steps: 1, batch_size: 100, optimizer: { type: sgd, learning_rate: 1 } }";
        var config =
            $"{Config[..Config.IndexOf("trainer", StringComparison.Ordinal)]}{OneStep}\ncombiner: {{ hidden: [20] }}";
        var dataset = Rows(_ => Secret);
        using var observer = new RecordingObserver();

        // Both runs start from the same seed, so their weights differ by two draws of the noise.
        var differences = Weights(TrainPrivately(dataset, observer, config))
            .Zip(Weights(TrainPrivately(dataset, observer, config)), (a, b) => (double)a - b)
            .ToList();

        var plan = TrainingPlanner.Plan(
            config,
            PrivacyPolicies.ToPublicView(dataset.Manifest, Policy)
        );
        var expected = Math.Sqrt(2) * plan.Privacy!.Guarantee.NoiseMultiplier / 100;
        Assert.InRange(Math.Sqrt(differences.Average(d => d * d)) / expected, 0.93, 1.07);
    }

    [Fact]
    public void A_resumed_run_takes_only_the_remaining_steps_and_ends_at_the_same_epsilon()
    {
        var dataset = Rows(row => row % 2 == 0 ? "low" : "high");
        using var first = new RecordingObserver { HandOverAfter = 15 };
        using var second = new RecordingObserver();

        Assert.True(TrainPrivately(dataset, first).HandedOver);
        var outcome = TrainPrivately(
            dataset,
            second,
            resumeFrom: Assert.Single(first.Checkpoints).Path
        );

        Assert.Equal((15, 30), (second.Progress[0].Step, outcome.Progress!.Step));
        Assert.InRange(second.Points.Last(p => p.Series == "train").Values["epsilon"], 3.9, 4);
    }

    [Fact]
    public void Each_row_is_sampled_independently_at_the_given_rate()
    {
        var random = new SecureRandom();
        var samples = Enumerable.Range(0, 20_000).Select(_ => random.Sample(20, 0.2)).ToList();

        Assert.All(Enumerable.Range(0, 20), row =>
            Assert.InRange(samples.Count(s => s.Contains(row)), 3_600, 4_400)
        );
        Assert.InRange(samples.Average(s => Math.Pow(s.Count - 4, 2)), 2.9, 3.5);
        Assert.Equal([0, 1, 2], random.Sample(3, 1));
    }

    [Theory]
    [InlineData("privacy: { epsilon: 4 }", "", "training on it requires differential privacy")]
    [InlineData(
        "model: m",
        "model: m\ncombiner: { hidden: [4], normalization: batch }",
        "mixes the rows"
    )]
    [InlineData("model: m", "model: m\ncross_validation: 3", "cannot be combined with 'privacy'")]
    [InlineData(
        "epochs: 3",
        "early_stopping: { patience: 2 }",
        "cannot be combined with 'privacy'"
    )]
    [InlineData(
        "label, type: category",
        "label, type: category, loss: { class_weights: balanced }",
        "class weights"
    )]
    [InlineData("label, type: category", "label, type: category, threshold: f1", "cannot be tuned")]
    [InlineData("note, type: text", "note, type: category", "Declare them under privacy.columns")]
    [InlineData(
        "note, type: text",
        "note, type: text, preprocessing: { weighting: tfidf }",
        "term frequencies of the private rows"
    )]
    [InlineData("epsilon: 4", "epsilon: 4, columns: { z: { min: 0, max: 1 } }", "no column 'z'")]
    [InlineData("model: m", "model: m\npromotion: { when: [roc_auc > 0.7] }", "'roc_auc' is not")]
    [InlineData("model: m", "model: m\npromotion: { when: [warnings == 0] }", "'warnings' is not")]
    [InlineData(
        "model: m",
        "model: m\npromotion: { when: [privacy.membership_auc < 0.6] }",
        "'privacy.membership_auc' is not"
    )]
    public void A_setting_that_would_reveal_rows_is_rejected(
        string old,
        string replacement,
        string message
    )
    {
        var view = PrivacyPolicies.ToPublicView(Rows(_ => "low").Manifest, Policy);

        var error = Assert.Throws<InvalidInputException>(() =>
            TrainingPlanner.Plan(Config.Replace(old, replacement, StringComparison.Ordinal), view)
        );

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Hashed_text_takes_nothing_from_the_rows_and_needs_no_declaration()
    {
        var plan = TrainingPlanner.Plan(Declared, Rows(_ => "low").Manifest);

        Assert.True(Assert.IsType<TextTransform>(plan.Model.Inputs[2].Transform).AllowsMissing);
    }

    [Fact]
    public void The_row_count_of_an_ordinary_dataset_is_noisy_and_paid_for_from_epsilon()
    {
        var dataset = Rows(_ => "low").Manifest;
        var config = TrainingConfigParser.Parse(Declared);
        var weak = config.Privacy! with { Epsilon = 0.25 };

        // The noise has a scale of 200, and takes 1,037 below 950 with a probability of exp(−87 / 200) / 2 = 0.32.
        var counts = Enumerable
            .Range(0, 2_000)
            .Select(_ => NoisyRowCount.Draw(dataset, weak, new SecureRandom()));
        var plan = TrainingPlanner.Plan(config with { NoisyRows = 700 }, dataset).Privacy!;

        Assert.InRange(counts.Count(count => count < 1_000) / 2_000.0, 0.25, 0.40);
        var (noise, rate) = (plan.Guarantee.NoiseMultiplier, plan.Guarantee.SamplingRate);
        Assert.Equal((700, 21, 100 / 700.0), (plan.Guarantee.Rows, plan.Guarantee.Steps, rate));
        Assert.InRange(PldAccountant.Empty.Add(noise, rate, 21).Epsilon(1e-5), 3.9, 3.92);
    }

    [Fact]
    public void Checkpoints_do_not_identify_the_files_of_an_ordinary_dataset()
    {
        var dataset = Rows(row => row % 2 == 0 ? "low" : "high");
        var job = _bench.Job(dataset, Declared);
        using var observer = new RecordingObserver { HandOverAfter = 2 };

        TrainingBench.Engine(dataset).Train(job, observer);

        var checkpoint = File.ReadAllText(Assert.Single(observer.Checkpoints).Path);
        Assert.Contains(
            TrainingCheckpoint.FingerprintOf(
                job with
                {
                    Dataset = job.Dataset with { Shards = [] },
                }
            ),
            checkpoint
        );
        Assert.DoesNotContain(TrainingCheckpoint.FingerprintOf(job), checkpoint);
    }

    [Fact]
    public void Labels_from_a_label_model_are_rejected()
    {
        var dataset = Rows(_ => "low")
            .Text("label_source", _ => "functions")
            .Number("label_probability_low", _ => 0.7)
            .Number("label_probability_high", _ => 0.3);

        var error = Assert.Throws<InvalidInputException>(() =>
            IndependentRows.Require(TrainingConfigParser.Parse(Declared), dataset.Manifest)
        );

        Assert.Contains("label model", error.Message);
    }

    [Theory]
    [InlineData("""{}""", null)]
    [InlineData("""{"spreadsRepeats":true}""", "split of repeated rows")]
    [InlineData("""{"kind":"given","time":"x"}""", null)]
    [InlineData("""{"kind":"random","validation":0,"test":0}""", null)]
    [InlineData("""{"kind":"random"}""", "random split")]
    [InlineData("""{"stratifyBy":"city"}""", "stratified split")]
    [InlineData("""{"time":"x"}""", "split by time")]
    [InlineData("""{"group":"city"}""", "split by group")]
    public void A_split_method_that_the_guarantee_would_not_cover_is_rejected(
        string splits,
        string? method
    )
    {
        var dataset = Rows(_ => "low").Manifest with
        {
            Splits = System.Text.Json.JsonSerializer.Deserialize<SplitPolicy>(
                splits,
                ContractsJson.Options
            )!,
        };
        var view = PrivacyPolicies.ToPublicView(
            dataset,
            new PrivacyPolicy { Epsilon = 10, Rows = 1_000 }
        );

        foreach (var manifest in new[] { dataset, view })
        {
            var error = Record.Exception(() =>
                IndependentRows.Require(TrainingConfigParser.Parse(Declared), manifest)
            );

            if (method is null)
                Assert.Null(error);
            else
                Assert.Contains(method, Assert.IsType<InvalidInputException>(error).Message);
        }
    }

    private static MemoryDataset Rows(Func<int, string> label) =>
        new MemoryDataset(train: 1_037, test: 703)
            .Number("x", row => row % 100)
            .Text("city", row => row % 3 == 0 ? "Bern" : Secret)
            .Text("note", _ => Secret)
            .Text("label", row => row == 5 ? Secret : label(row));

    private static IEnumerable<float> Weights(TrainingOutcome outcome) =>
        SafetensorsFile
            .Read(outcome.WeightsPath)
            .Tensors.SelectMany(tensor => tensor.AsSingles().ToArray());

    private TrainingOutcome TrainPrivately(
        MemoryDataset dataset,
        RecordingObserver observer,
        string config = Config,
        string? resumeFrom = null
    )
    {
        var job = _bench.Job(dataset, config, resumeFrom);
        return new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            job with
            {
                Dataset = PrivacyPolicies.ToPublicView(job.Dataset, Policy),
                PrivateRows = job.Dataset,
            },
            observer
        );
    }
}
