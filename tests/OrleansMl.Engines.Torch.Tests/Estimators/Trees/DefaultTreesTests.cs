using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Estimators.Trees;

public sealed class DefaultTreesTests : IDisposable
{
    private const string Yaml = """
        model: m
        dataset: memory
        input_features: [{ name: a, type: number }, { name: b, type: number }, { name: c, type: number }]
        output_features: [{ name: y, type: binary }]
        model_type: trees

        """;

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void A_small_noisy_table_gives_a_model_that_beats_a_constant()
    {
        var outcome = Train(Rows(600, 2_000, (a, _) => 1 / (1 + Math.Exp(-3 * (a - 0.5)))));

        Assert.InRange(TestLoss(outcome), 0, Math.Log(2) - 0.04);
        TrainingBench.CheckExport(outcome);
    }

    [Fact]
    public void Twenty_rows_are_enough_to_learn_a_clear_rule()
    {
        var outcome = Train(Rows(20, 200, (a, _) => a > 0.5 ? 1 : 0));

        Assert.InRange(outcome.Evaluations[^1].Metrics["accuracy"], 0.85, 1);
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(0.02)]
    public void Labels_that_the_inputs_do_not_predict_give_a_constant(double rate)
    {
        var outcome = Train(Rows(500, 100, (_, _) => rate));

        Assert.Contains(outcome.Notes, note => note.Contains("predicts a constant"));
        Assert.Equal(0.5, outcome.Evaluations[^1].Metrics["roc_auc"]);
        TrainingBench.CheckExport(outcome);
    }

    [Theory]
    [InlineData("group")]
    [InlineData("time")]
    [InlineData("configured time")]
    public void Rows_of_one_group_or_period_do_not_validate_each_other(string key)
    {
        // Each run of five rows has its own inputs and a random label, which only memorizing predicts.
        var random = new Random(3);
        var runs = Enumerable
            .Range(0, 160)
            .Select(_ => (A: random.NextDouble(), B: random.NextDouble(), Y: random.Next(2) == 0))
            .ToArray();
        var dataset = new MemoryDataset(800)
            .Number("a", row => runs[row / 5].A)
            .Number("b", row => runs[row / 5].B)
            .Number("c", _ => random.NextDouble())
            .Integer("run", row => row / 5)
            .Boolean("y", row => runs[row / 5].Y);
        var (setting, splits) = key switch
        {
            "group" => ("", new SplitPolicy { Group = "run" }),
            "time" => ("", new() { Time = "run" }),
            _ => ("time: run", new()),
        };

        var memorizing = TreesOf(Train(dataset)).NumIterations;
        var honest = TreesOf(Train(dataset, setting, splits)).NumIterations;

        Assert.InRange(honest, 1, memorizing / 4);
    }

    [Theory]
    [InlineData(40, true)]
    [InlineData(2, false)]
    public void Folds_follow_the_configured_time_if_it_has_enough_values(int days, bool byTime)
    {
        var dataset = Rows(200, 0, (a, _) => a).Integer("day", row => row % days);

        var outcome = Train(dataset, "time: day\ncross_validation: 3");

        Assert.Equal(byTime, outcome.Notes.Any(note => note.Contains("Cross-validated by time")));
    }

    [Fact]
    public void The_previous_defaults_train_what_explicit_settings_do()
    {
        var dataset = Rows(200, 50, (a, _) => a).Integer("day", row => row);
        var job = _bench.Job(dataset, Yaml + "time: day\ncross_validation: 3");

        var previous = TrainingBench
            .Engine(dataset)
            .Train(job with { DefaultsRevision = DefaultsRevisions.Previous }, _observer);

        var expected = Train(dataset, "trees: { num_iterations: 100 }\ncross_validation: 3");
        Assert.Equivalent(TreesOf(expected), TreesOf(previous));
        Assert.Equal(TestLoss(expected), TestLoss(previous));
        Assert.DoesNotContain(previous.Notes, note => note.Contains("by time"));
    }

    [Fact]
    public void The_served_model_learns_the_test_rows_and_the_judged_fit_scores_them()
    {
        var dataset = WithRuleInTestRows();

        var outcome = Train(dataset);

        var file = SafetensorsFile.Read(outcome.JudgedPath);
        var judged = JudgedPredictions.Of(file.Tensors, file.Metadata);
        Assert.Equal(Enumerable.Range(300, 100).Select(row => (long)row), judged.Rows);
        Assert.InRange(outcome.Evaluations[^1].Metrics["accuracy"], 0, 0.1);
        Assert.All(ServedLabels(outcome), Assert.False);
    }

    [Theory]
    [InlineData(SplitKind.Given, "")]
    [InlineData(SplitKind.Hash, "refit: false")]
    [InlineData(SplitKind.Hash, "trees: { num_leaves: 31 }")]
    public void Test_rows_stay_unseen_if_they_were_given_or_a_setting_says_so(
        SplitKind kind,
        string setting
    )
    {
        var outcome = Train(WithRuleInTestRows(), setting, new() { Kind = kind });

        Assert.Empty(outcome.JudgedPath);
        Assert.All(ServedLabels(outcome), Assert.True);
    }

    [Fact]
    public void One_setting_selects_the_defaults_of_LightGBM_for_the_others()
    {
        var trees = TreesOf(Train(Rows(200, 0, (a, _) => a), "trees: { learning_rate: 0.2 }"));

        Assert.Equivalent(new TreesConfig { LearningRate = 0.2 }, trees);
    }

    [Fact]
    public void A_resumed_run_gives_the_same_served_and_judged_models()
    {
        var dataset = Rows(400, 100, (a, b) => a * b);
        using var interrupted = new RecordingObserver { HandOverAfter = 7 };
        Assert.True(_bench.Train(dataset, Yaml, interrupted).HandedOver);

        var resumed = _bench.Train(dataset, Yaml, _observer, interrupted.Checkpoints[^1].Path);

        var whole = Train(dataset);
        Assert.Equal(TrainingBench.Sha256(whole.OnnxPath), TrainingBench.Sha256(resumed.OnnxPath));
        Assert.Equal(
            TrainingBench.Sha256(whole.JudgedPath),
            TrainingBench.Sha256(resumed.JudgedPath)
        );
    }

    [Fact]
    public void A_stored_plan_without_the_newer_settings_gets_the_defaults_of_LightGBM()
    {
        using var onnx = File.OpenRead(Train(Rows(200, 0, (a, _) => a)).OnnxPath);
        var json = PlanFile
            .Write(PlanFile.Find(onnx)!)
            .Replace("Bynode", "Other", StringComparison.OrdinalIgnoreCase)
            .Replace("Onehot", "Other", StringComparison.OrdinalIgnoreCase);

        var trees = PlanFile.Read(json).Trees!;

        Assert.Equal((1.0, 4), (trees.FeatureFractionBynode, trees.MaxCatToOnehot));
    }

    private static MemoryDataset Rows(int train, int test, Func<double, double, double> rate)
    {
        var random = new Random(1);
        double[] a = [.. Enumerable.Range(0, train + test).Select(_ => random.NextDouble())];
        double[] b = [.. a.Select(_ => random.NextDouble())];
        return new MemoryDataset(train, 0, test)
            .Number("a", row => a[row])
            .Number("b", row => b[row])
            .Number("c", _ => random.NextDouble())
            .Boolean("y", row => random.NextDouble() < rate(a[row], b[row]));
    }

    /// <summary>A high 'a' means yes, except in the test rows, where it is higher still.</summary>
    private static MemoryDataset WithRuleInTestRows() =>
        new MemoryDataset(250, 50, 100)
            .Number("a", row => row < 300 ? row % 100 : row)
            .Number("b", row => row % 7)
            .Number("c", row => row % 11)
            .Boolean("y", row => row < 300 && row % 100 >= 50);

    /// <summary>Returns the served model's labels for the first test rows.</summary>
    private static IEnumerable<bool> ServedLabels(TrainingOutcome outcome) =>
        TrainingBench
            .RunExport(outcome)
            .Single(output => output.Name == "y")
            .Data.ToArray()
            .Select(label => label == 1);

    private static double TestLoss(TrainingOutcome outcome) =>
        outcome.Evaluations[^1].Metrics["loss"];

    private static TreesConfig TreesOf(TrainingOutcome outcome)
    {
        using var onnx = File.OpenRead(outcome.OnnxPath);
        return PlanFile.Find(onnx)!.Trees!;
    }

    private TrainingOutcome Train(
        MemoryDataset dataset,
        string more = "",
        SplitPolicy? splits = null
    )
    {
        var job = _bench.Job(dataset, Yaml + more);
        return TrainingBench
            .Engine(dataset)
            .Train(job with { Dataset = job.Dataset with { Splits = splits ?? new() } }, _observer);
    }
}
