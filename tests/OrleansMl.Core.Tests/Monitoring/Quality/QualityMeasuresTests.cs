using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Tests.Monitoring.Quality;

public sealed class QualityMeasuresTests
{
    [Fact]
    public void Classification_metrics_match_manual_calculation()
    {
        var tally = QualityMeasures.Sum([
            Score(Class("a", ("a", 0.7), ("b", 0.2), ("c", 0.1)), "a", null),
            Score(Class("a", ("a", 0.6), ("b", 0.3), ("c", 0.1)), "b", null),
        ]);

        Assert.Equal(0.5, Of(tally, WatchMeasure.Accuracy));
        Assert.Equal(-(Math.Log(0.7) + Math.Log(0.3)) / 2, Of(tally, WatchMeasure.LogLoss), 1e-12);
        // (0.09 + 0.04 + 0.01 + 0.36 + 0.49 + 0.01) / 2
        Assert.Equal(0.5, Of(tally, WatchMeasure.Brier), 1e-12);
        // |1 - 0.7| and |0 - 0.6|, one each.
        Assert.Equal(0.45, Of(tally, WatchMeasure.CalibrationError), 1e-12);
    }

    [Theory]
    [InlineData("true", "false", "yes", 0.8)]
    [InlineData("true", "false", "True", 0.8)]
    [InlineData("true", "false", "0", 0.2)]
    [InlineData("ja", "nein", "NEIN", 0.2)]
    [InlineData("3", "7", "3.0", 0.8)]
    [InlineData("Left", "Stayed", "left", 0.8)]
    [InlineData("Left", "LEFT", "left", ClassificationEvaluator.MinProbability)]
    [InlineData("N", "F", "no", ClassificationEvaluator.MinProbability)]
    public void Ground_truth_in_another_spelling_counts_for_its_class(
        string predicted,
        string other,
        string reported,
        double probability
    )
    {
        var prediction = Class(predicted, (predicted, 0.8), (other, 0.2));

        var tally = Score(prediction, reported, null);

        Assert.Equal(probability > 0.5 ? 1 : 0, Of(tally, WatchMeasure.Accuracy));
        Assert.Equal(-Math.Log(probability), Of(tally, WatchMeasure.LogLoss), 1e-12);
    }

    [Fact]
    public void Regression_metrics_match_manual_calculation()
    {
        var tally = QualityMeasures.Sum([
            Score(new PredictedValue { Number = 3 }, null, 1),
            Score(new PredictedValue { Number = 3 }, "7", null),
        ]);

        Assert.Equal(3, Of(tally, WatchMeasure.MeanAbsoluteError));
        Assert.Equal(Math.Sqrt(10), Of(tally, WatchMeasure.RootMeanSquareError), 1e-12);
    }

    [Fact]
    public void The_Wilson_interval_of_8_out_of_10_matches_the_textbook_value()
    {
        var right = Score(new PredictedValue { Label = "a" }, "a", null);
        var wrong = Score(new PredictedValue { Label = "a" }, "b", null);
        var tally = QualityMeasures.Sum([.. Enumerable.Repeat(right, 8), wrong, wrong]);

        var accuracy = Assert.Single(Measure(tally));

        Assert.Equal(0.4902, accuracy.Low!.Value, 1e-4);
        Assert.Equal(0.9433, accuracy.High!.Value, 1e-4);
    }

    [Fact]
    public void Only_labels_that_match_no_class_are_counted_as_unmatched()
    {
        var prediction = Class("true", ("true", 0.8), ("false", 0.2));
        string[] labels = ["yes", "false", "churned", "stayed"];

        var sums = QualityMeasures.Sum(labels.Select(label => Score(prediction, label, null)));

        Assert.Equal(2, sums[ClassificationEvaluator.Unmatched].Count);
    }

    [Fact]
    public void A_class_with_zero_probability_does_not_make_the_loss_infinite()
    {
        var tally = Score(Class("a", ("a", 1)), "b", null);

        Assert.InRange(Of(tally, WatchMeasure.LogLoss), 34, 35);
        Assert.Equal(2, Of(tally, WatchMeasure.Brier));
    }

    private static MetricSums Score(PredictedValue prediction, string? label, double? actual)
    {
        TaskEvaluator evaluator = prediction.Label is null
            ? new RegressionEvaluator()
            : new ClassificationEvaluator();
        var sums = new MetricSums();
        evaluator.Add(sums, evaluator.Score(prediction, new GroundTruth(label, actual))!.Value);
        return sums;
    }

    private static IReadOnlyList<QualityMetric> Measure(MetricSums sums) =>
        QualityMeasures.ToMeasures([
            .. QualityMeasures.Of(new ClassificationEvaluator(), sums),
            .. QualityMeasures.Of(new RegressionEvaluator(), sums),
        ]);

    private static double Of(MetricSums sums, WatchMeasure measure) =>
        Measure(sums).Single(metric => metric.Measure == measure).Value;

    private static PredictedValue Class(string label, params (string Label, double P)[] shares) =>
        new()
        {
            Label = label,
            Confidence = shares.First(share => share.Label == label).P,
            Probabilities = shares.ToDictionary(share => share.Label, share => share.P),
            Squares = shares.Sum(share => share.P * share.P),
        };
}
