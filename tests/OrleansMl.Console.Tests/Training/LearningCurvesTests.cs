using OrleansMl.Console.Training;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Console.Tests.Training;

public sealed class LearningCurvesTests
{
    private static readonly MetricPoint[] Points =
    [
        Point("train", 1, "loss"),
        Point("validation", 1, "loss"),
        Point("train", 2, "loss"),
        Point("validation", 2, "loss"),
        Point("train", 3, "loss", "accuracy"),
        Point("validation", 3, "loss", "accuracy"),
        Point("test", 3, "loss", "accuracy"),
    ];

    [Theory]
    [InlineData("{}", 3)]
    [InlineData("{ early_stopping_rounds: 1 }", 2)]
    public void Trees_get_one_chart_that_leaves_out_final_scores_of_an_earlier_round(
        string trees,
        int points
    )
    {
        var chart = Assert.Single(
            LearningCurves.Of(Points, Config($"model_type: trees\ntrees: {trees}"))
        );

        Assert.Equal(("loss", "boosting round"), (chart.Metric, chart.Across));
        Assert.Equal(
            [("train", points), ("validation", points)],
            chart.Series.Select(series => (series.Name, series.Points.Count))
        );
    }

    [Fact]
    public void A_cross_validated_run_is_charted_by_fold()
    {
        MetricPoint[] folds =
        [
            Point("cross_validation", 1, "loss"),
            Point("cross_validation", 2, "loss"),
        ];

        var chart = Assert.Single(
            LearningCurves.Of([.. folds, .. Points], Config("cross_validation: 2"))
        );

        Assert.Equal(("fold", "held-out fold"), (chart.Across, Assert.Single(chart.Series).Name));
    }

    private static TrainingConfig Config(string keys) =>
        TrainingConfigParser.Parse(
            "model: m\ndataset: d\ninput_features: all\noutput_features: [{ name: y, type: binary }]\n"
                + keys
        );

    private static MetricPoint Point(string series, long step, params string[] metrics) =>
        new()
        {
            Step = step,
            Epoch = 1,
            Series = series,
            ElapsedSeconds = 0,
            Values = metrics.ToDictionary(metric => metric, _ => 0.5),
        };
}
