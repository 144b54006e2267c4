using CsCheck;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Tests.Monitoring.Quality;

public sealed class QualityCountersTests
{
    [Fact]
    public void Classification_metrics_match_manual_calculation()
    {
        var tally =
            QualityCounters.Of(Class("a", ("a", 0.7), ("b", 0.2), ("c", 0.1)), "a", null)!
            + QualityCounters.Of(Class("a", ("a", 0.6), ("b", 0.3), ("c", 0.1)), "b", null)!;

        Assert.Equal(0.5, Of(tally, WatchMeasure.Accuracy));
        Assert.Equal(-(Math.Log(0.7) + Math.Log(0.3)) / 2, Of(tally, WatchMeasure.LogLoss), 1e-12);
        // (0.09 + 0.04 + 0.01 + 0.36 + 0.49 + 0.01) / 2
        Assert.Equal(0.5, Of(tally, WatchMeasure.Brier), 1e-12);
        // |1 - 0.7| and |0 - 0.6|, one each.
        Assert.Equal(0.45, Of(tally, WatchMeasure.CalibrationError), 1e-12);
        Assert.Null(QualityMeasures.Of(tally, WatchMeasure.MeanAbsoluteError));
    }

    [Theory]
    [InlineData("true", "false", "yes", 0.8)]
    [InlineData("true", "false", "True", 0.8)]
    [InlineData("true", "false", "0", 0.2)]
    [InlineData("ja", "nein", "NEIN", 0.2)]
    [InlineData("3", "7", "3.0", 0.8)]
    [InlineData("Left", "Stayed", "left", 0.8)]
    [InlineData("Left", "LEFT", "left", QualityCounters.MinProbability)]
    [InlineData("N", "F", "no", QualityCounters.MinProbability)]
    public void Ground_truth_in_another_spelling_counts_for_its_class(
        string predicted,
        string other,
        string reported,
        double probability
    )
    {
        var prediction = Class(predicted, (predicted, 0.8), (other, 0.2));

        var tally = QualityCounters.Of(prediction, reported, null)!;

        Assert.Equal(probability > 0.5 ? 1 : 0, tally.Correct);
        Assert.Equal(-Math.Log(probability), tally.LogLoss, 1e-12);
    }

    [Fact]
    public void Regression_metrics_match_manual_calculation()
    {
        var tally =
            QualityCounters.Of(new PredictedValue { Number = 3 }, null, 1)!
            + QualityCounters.Of(new PredictedValue { Number = 3 }, "7", null)!;

        Assert.Equal(3, Of(tally, WatchMeasure.MeanAbsoluteError));
        Assert.Equal(Math.Sqrt(10), Of(tally, WatchMeasure.RootMeanSquareError), 1e-12);
        Assert.Null(QualityMeasures.Of(tally, WatchMeasure.Accuracy));
    }

    [Fact]
    public void The_Wilson_interval_of_8_out_of_10_matches_the_textbook_value()
    {
        var right = QualityCounters.Of(new PredictedValue { Label = "a" }, "a", null)!;
        var wrong = QualityCounters.Of(new PredictedValue { Label = "a" }, "b", null)!;
        var tally = Enumerable
            .Repeat(right, 8)
            .Concat([wrong, wrong])
            .Aggregate(QualityCounters.Add);

        var accuracy = Assert.Single(QualityMeasures.Of(tally));

        Assert.Equal(0.4902, accuracy.Low!.Value, 1e-4);
        Assert.Equal(0.9433, accuracy.High!.Value, 1e-4);
    }

    [Theory]
    [InlineData("yes", null, true)]
    [InlineData(null, 3.0, false)]
    [InlineData("three", null, false)]
    public void A_class_and_a_number_are_not_compared(string? label, double? actual, bool isClass)
    {
        var number = new PredictedValue { Number = 3 };

        Assert.Equal(label is null, QualityCounters.Of(number, label, actual) is not null);
        Assert.NotNull(QualityCounters.Of(new PredictedValue { Label = "yes" }, label, actual));
        Assert.Equal(
            isClass,
            QualityCounters.Of(new PredictedValue { Label = "yes" }, label, actual)!.Correct == 1
        );
        Assert.Null(QualityCounters.Of(number, null, double.PositiveInfinity));
    }

    [Fact]
    public void A_class_with_zero_probability_does_not_make_the_loss_infinite()
    {
        var tally = QualityCounters.Of(Class("a", ("a", 1)), "b", null)!;

        Assert.InRange(Of(tally, WatchMeasure.LogLoss), 34, 35);
        Assert.Equal(2, Of(tally, WatchMeasure.Brier));
    }

    [Fact]
    public void Intervals_contain_their_estimates_and_sums_do_not_depend_on_partitioning() =>
        Gen.Select(Gen.Double[0.01, 0.99], Gen.Bool)
            .Array[1, 60]
            .Seeded()
            .Sample(rows =>
            {
                var tallies = rows.Select(row =>
                        QualityCounters.Of(
                            Class("a", ("a", row.Item1), ("b", 1 - row.Item1)),
                            row.Item2 ? "a" : "b",
                            null
                        )!
                    )
                    .ToList();
                var whole = tallies.Aggregate(QualityCounters.Empty, QualityCounters.Add);
                var parts = tallies
                    .Chunk(7)
                    .Select(part => part.Aggregate(QualityCounters.Empty, QualityCounters.Add))
                    .Aggregate(QualityCounters.Empty, QualityCounters.Add);

                Assert.Equal(rows.Length, whole.Count);
                Assert.Equal(rows.Length, whole.Calibration.Sum(bin => bin.Count));
                foreach (
                    var (one, other) in QualityMeasures.Of(whole).Zip(QualityMeasures.Of(parts))
                )
                {
                    Assert.Equal(one.Value, other.Value, 1e-9);
                    if (one.Low is { } low)
                        Assert.InRange(one.Value, low - 1e-9, one.High!.Value + 1e-9);
                }
            });

    private static double Of(QualityCounters tally, WatchMeasure measure) =>
        QualityMeasures.Of(tally, measure)!.Value;

    private static PredictedValue Class(string label, params (string Label, double P)[] shares) =>
        new()
        {
            Label = label,
            Confidence = shares.First(share => share.Label == label).P,
            Probabilities = shares.ToDictionary(share => share.Label, share => share.P),
            Squares = shares.Sum(share => share.P * share.P),
        };
}
