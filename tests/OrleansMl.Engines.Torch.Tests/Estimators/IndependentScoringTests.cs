using OrleansMl.Core.Models;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Estimators;

public sealed class IndependentScoringTests : IDisposable
{
    private const int Rows = 600;
    private const long Day = 86_400_000_000;
    private const string FewTrees = "model_type: trees\ntrees: { num_iterations: 5 }";

    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Theory]
    [InlineData("model_type: trees")]
    [InlineData("model_type: trees\ncross_validation: 3")]
    [InlineData("model_type: trees\nhalf_life: 300")]
    [InlineData(
        "model_type: ensemble\nmembers: [{ model_type: trees }, { model_type: trees, trees: { num_leaves: 4 } }]"
    )]
    public void A_random_walk_is_scored_on_later_rows_and_keeps_its_model(string settings)
    {
        var outcome = Train(Walk(days: Rows), settings);
        var trusted = Train(Walk(days: Rows), $"{settings}\ntrust_split: true");

        Assert.InRange(R2(outcome, "test"), 0.8, 1);
        Assert.InRange(R2(outcome, "independent"), double.MinValue, 0.2);
        Assert.Contains(
            "rmse",
            outcome.Evaluations[^2].ConfidenceIntervals.Keys,
            StringComparer.Ordinal
        );
        Assert.Null(IndependentScores.Of(trusted.Evaluations));
        Assert.Equal(R2(trusted, "test"), R2(outcome, "test"));
    }

    [Theory]
    [InlineData("combiner: { type: linear }")]
    [InlineData("combiner: { type: kernel }")]
    [InlineData("combiner: { type: concat, hidden: [8] }\ntrainer: { epochs: 3 }")]
    public void Other_models_are_scored_on_the_same_rows(string settings) =>
        Assert.True(
            IndependentScores.AreOnSameRows(
                Train(Walk(days: Rows), settings).Evaluations,
                Train(Walk(days: Rows), FewTrees).Evaluations
            )
        );

    [Fact]
    public void Few_distinct_times_get_fewer_folds() =>
        Assert.NotNull(IndependentScores.Of(Train(Walk(days: 4), FewTrees).Evaluations));

    [Fact]
    public void A_warm_start_has_unknown_scores()
    {
        var data = Walk(days: Rows);
        var start = TrainingBench.StartOf(Train(data, FewTrees), data);

        var outcome = Train(data, $"{FewTrees}\nstart_from: m@1", start);

        Assert.Contains(IndependentScores.Unknown, outcome.Evaluations);
    }

    [Fact]
    public void Rows_of_the_same_patients_are_scored_on_other_patients()
    {
        var random = new Random(2);
        double[] levels = [.. Enumerable.Range(0, 60).Select(_ => random.NextDouble())];
        var data = new MemoryDataset(480, 60, 60)
            .Integer("patient", row => row % 60)
            .Number("height", row => Math.Sin(row % 60))
            .Number("x", _ => random.NextDouble())
            .Number("y", row => levels[row % 60] + (0.05 * random.NextDouble()));

        var outcome = Train(data, "model_type: trees\ntrees: { min_data_in_leaf: 3 }");

        Assert.InRange(R2(outcome, "test"), 0.8, 1);
        Assert.InRange(R2(outcome, "independent"), double.MinValue, 0.2);
    }

    [Fact]
    public void Independent_rows_get_no_further_scores()
    {
        var random = new Random(3);
        var data = new MemoryDataset(480, 60, 60)
            .Date("day", row => row * Day)
            .Number("y", _ => random.NextDouble());

        Assert.Equal(
            ["train", "validation", "test"],
            Train(data, "model_type: trees").Evaluations.Select(each => each.Split)
        );
    }

    private static MemoryDataset Walk(int days)
    {
        var random = new Random(1);
        var level = 0.0;
        double[] levels =
        [
            .. Enumerable.Range(0, days).Select(_ => level += random.NextDouble() - 0.4),
        ];
        int[] order = [.. Enumerable.Range(0, Rows).Select(row => row % days)];
        random.Shuffle(order);
        return new MemoryDataset(480, 60, 60)
            .Date("day", row => order[row] * Day)
            .Number("x", _ => random.NextDouble())
            .Number("y", row =>
                levels[order[row]] + (0.01 * random.NextDouble()) + (days < Rows ? order[row] : 0)
            );
    }

    private static double R2(TrainingOutcome outcome, string split) =>
        outcome.Evaluations.Single(each => each.Split == split).Metrics["r2"];

    private TrainingOutcome Train(MemoryDataset data, string settings, StartInput? start = null) =>
        _bench.Train(
            data,
            $"model: m\ndataset: memory\ninput_features: all\noutput_features: [{{ name: y, type: number }}]\n{settings}",
            _observer,
            start: start
        );
}
