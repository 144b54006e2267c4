using OrleansMl.Core.Charts;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Console.Tests.Charts;

public sealed class ChartScaleTests
{
    [Theory]
    [InlineData(0.0, 1.0, "0.0 0.5 1.0")]
    [InlineData(0.31, 2.4, "0 1 2 3")]
    [InlineData(0.0, 20_000.0, "0 10k 20k")]
    [InlineData(5.0, 5.0, "4.5 5.0 5.5")]
    [InlineData(0.0, 0.0, "-1 0 1")]
    public void Ticks_are_round_numbers_and_cover_all_values(double low, double high, string marks)
    {
        var scale = new ChartScale([low, high], 0, 100, 3);

        Assert.Equal(marks, string.Join(' ', scale.Marks.Select(scale.Label)));
        Assert.InRange(scale.ToCoordinate(low), 0, 100);
        Assert.InRange(scale.ToCoordinate(high), 0, 100);
    }

    [Theory]
    [InlineData("label_macro_f1", 1, 1, "label macro F1", "0.90 0.95 1.00")]
    [InlineData("roc_auc", 0.9993, 1, "ROC AUC", "0.9990 0.9995 1.0000")]
    [InlineData("ndcg_at_10", 0, 0, "NDCG@10", "0.0 0.5 1.0")]
    [InlineData("perplexity", 3, 50, "Perplexity", "1 20 40 60")]
    [InlineData("r2", -3, 0.4, "R²", "-4 -2 0 1")]
    // A script may log a percentage under a metric's name.
    [InlineData("test_accuracy", 80, 100, "test accuracy", "80 90 100")]
    public void A_metric_has_its_usual_name_and_an_axis_within_its_range(
        string metric,
        double low,
        double high,
        string title,
        string marks
    )
    {
        var scale = new ChartScale([low, high], 0, 100, 3, MetricCatalog.RangeOf(metric));

        Assert.Equal(title, MetricCatalog.TitleOf(metric));
        Assert.Equal(marks, string.Join(' ', scale.Marks.Select(scale.Label)));
    }

    [Fact]
    public void Every_metric_of_training_is_in_the_catalog() =>
        Assert.All(
            typeof(MetricNames).GetFields().Select(name => name.GetValue(null)).OfType<string>(),
            metric =>
                Assert.True(MetricCatalog.RankOf(metric) < MetricCatalog.RankOf("unknown"), metric)
        );

    [Fact]
    public void Non_finite_values_are_left_out()
    {
        var scale = new ChartScale([double.NaN, double.PositiveInfinity, 1, 2], 0, 100, 3);

        Assert.InRange(scale.ToCoordinate(1), 0, 100);
        Assert.True(scale.Marks.All(double.IsFinite));
        Assert.NotEmpty(new ChartScale([], 0, 100, 3).Marks);
    }

    [Theory]
    [InlineData(1e-300)]
    [InlineData(1e300)]
    [InlineData(-3.5)]
    public void Values_of_any_magnitude_have_ticks(double value)
    {
        var scale = new ChartScale([value, value * 2], 0, 100, 4);

        Assert.InRange(scale.Marks.Count, 2, 12);
        Assert.All(scale.Marks, mark => Assert.NotEmpty(scale.Label(mark)));
    }
}
