using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Storage.Serving;

namespace OrleansMl.Storage.Tests.Upgrades;

public sealed class QualityCountersTests
{
    [Fact]
    public void Counters_of_classes_keep_their_means_deviations_and_calibration()
    {
        var sums = QualitySumsRow.Parse(
            """
            {"count":4,"correct":3,"classes":4,"scored":2,"unmatched":1,"logLoss":4,"logLossSquares":10,"brier":1,"brierSquares":1,
             "calibration":[{"count":0,"confidence":0,"correct":0},{"count":2,"confidence":0.25,"correct":1}]}
            """
        );

        Assert.Equal(4, sums.Rows);
        Assert.Equal(new RatioSums(4, 3, 4, 0.75), sums["accuracy"]);
        Assert.Equal(new RatioSums(2, 4, 2, 2), sums["log_loss"]);
        Assert.Equal(new RatioSums(2, 1, 2, 0.5), sums[ClassificationEvaluator.Brier]);
        Assert.Equal(1, sums[ClassificationEvaluator.Unmatched].Count);
        Assert.Equal(new RatioSums(2, 1, 0.25), sums[ClassificationEvaluator.Bins[1]]);
    }

    [Theory]
    [InlineData("", 4.5, 220.5)]
    [InlineData(""","absoluteDeviations":4,"squareDeviations":220""", 4, 220)]
    public void Counters_of_numbers_keep_their_errors_and_deviations(
        string recorded,
        double absolute,
        double squared
    )
    {
        var sums = QualitySumsRow.Parse(
            $$"""{"count":2,"absolute":7,"squares":29,"fourthPowers":641{{recorded}}}"""
        );

        Assert.Equal(new RatioSums(2, 7, 2, absolute), sums["mae"]);
        Assert.Equal(new RatioSums(2, 29, 2, squared), sums[TaskEvaluator.SquaredError]);
    }

    [Fact]
    public void Counters_are_ignored_in_a_row_that_also_has_sums() =>
        Assert.Equal(5, QualitySumsRow.Parse("""{"sums":{"rows":5},"count":4}""").Rows);
}
