using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Regression;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class NoRegressionCheckTests
{
    [Theory]
    [InlineData(0.4, 0.2, 0.4, false, true)]
    [InlineData(0.4, 0.2, 0.4, true, false)] // The served version has memorized the new test rows.
    [InlineData(0.4, 0.2, 0.2, true, true)]
    [InlineData(0.004, 0.002, 0.002, false, false)] // Significant, but negligible.
    [InlineData(0.6, 0.6, 0.5, false, false)] // Both are weak on these rows.
    [InlineData(0.69, 2, 0.2, false, true)] // Shuffled labels.
    public void Only_a_clearly_worse_version_is_rejected(
        double candidate,
        double served,
        double servedOnItsOwnRows,
        bool isBiased,
        bool isRejected
    )
    {
        var check = Check(candidate, served, servedOnItsOwnRows) with { UsesOwnScores = isBiased };

        Assert.Equal(isRejected, check.FindObjection() is not null);
    }

    [Theory]
    [InlineData(2, 0.2, true)] // Inverted labels.
    [InlineData(0.5, 0.1, false)] // Drift that leaves the served version useful.
    [InlineData(0.72, 0.65, false)] // The served version always was weak.
    public void Rows_on_which_the_served_version_collapses_get_a_warning(
        double served,
        double servedOnItsOwnRows,
        bool warns
    ) => Assert.Equal(warns, Check(0.2, served, servedOnItsOwnRows).FindDataChange() is not null);

    [Theory]
    [InlineData(500, 0.157, 0.15, 0.02, true)] // Not significant, and below a retraining's tolerance.
    [InlineData(500, 0.151, 0.15, 0.0001, false)]
    [InlineData(300, 0.157, 0.15, 0.03, false)]
    [InlineData(300, 0.165, 0.15, 0.03, true)]
    [InlineData(15, 0.2, 0.15, 0.06, false)]
    [InlineData(15, 0.5, 0.15, 0.06, true)]
    [InlineData(5, 0.5, 0.15, 0.06, false)]
    [InlineData(0, 0.5, 0.15, 0.06, false)]
    [InlineData(100, 0.7, 2, 0.06, false)] // Too few rows to hold the baseline against it.
    [InlineData(500, 0.7, 2, 0.06, true)]
    [InlineData(500, 0.6, 2, 0.06, false)] // Weak after a shift, but better than the baseline.
    public void An_update_needs_less_evidence_against_it_as_its_rows_grow(
        int rows,
        double update,
        double served,
        double margin,
        bool isRejected
    )
    {
        var check = Check(update, served, 0.15, rows, margin) with { IsUpdate = true };

        Assert.Equal(isRejected, check.FindObjection() is not null);
    }

    [Theory]
    [InlineData(null, 1.01, 1, false)] // Significant, but within the tolerance of the RMSE.
    [InlineData(null, 1.015, 1, false)] // Only the squared error is 2% worse.
    [InlineData(null, 1.03, 1, true)]
    [InlineData(0.9, -1, 2, true)] // The better RMSE and MAE, but the worse pinball loss.
    [InlineData(0.9, 2, -1, false)]
    public void The_tolerance_applies_to_the_deciding_metric_of_a_real_comparison(
        double? quantile,
        double error,
        double servedError,
        bool isRejected
    )
    {
        var evaluator = new RegressionEvaluator(quantile);
        var slice = new SliceComparisonAccumulator("all");
        for (var size = 1; size <= 100; size++)
            slice.Add(Score(size * error), Score(size * servedError));

        // As with several outputs, the slice's metric decides instead of the version's.
        var check = new NoRegressionCheck(CommonMetrics.LogLoss, [], [], Compare(slice.ToScore()));

        Assert.Equal(isRejected, check.FindObjection() is not null);

        ScoredPrediction Score(double value) => new(evaluator, evaluator.Score([value], [0]));
    }

    [Theory]
    [InlineData(100_000, true)]
    [InlineData(20, false)]
    public void A_few_huge_errors_reject_an_update_although_they_are_not_significant(
        double huge,
        bool isRejected
    )
    {
        var evaluator = new RegressionEvaluator(null);
        var slice = new SliceComparisonAccumulator("all");
        for (var row = 0; row < 80; row++)
            slice.Add(Score(row < 2 ? huge : 1), Score(1));

        var check = new NoRegressionCheck(CommonMetrics.Rmse, [], [], Compare(slice.ToScore()))
        {
            IsUpdate = true,
        };

        Assert.Equal(isRejected, check.FindObjection() is not null);

        ScoredPrediction Score(double value) => new(evaluator, evaluator.Score([value], [0]));
    }

    [Fact]
    public void A_test_of_only_the_last_events_does_not_keep_the_served_version()
    {
        var check = Check(0.4, 0.4, 0.2, rows: 0) with
        {
            Candidate = [Scores(0.4)],
            UsesOwnScores = true,
        };

        Assert.NotNull(check.FindObjection());
        Assert.Null((check with { HasPartialServedTest = true }).FindObjection());
    }

    private static NoRegressionCheck Check(
        double candidate,
        double served,
        double servedOnItsOwnRows,
        int rows = 1_000,
        double margin = 0.001
    )
    {
        var slice = new SliceScore
        {
            Slice = "all",
            Rows = rows,
            Metrics = Metric("logLoss", candidate),
            Against = Metric("logLoss", served),
            Gain = served - candidate,
            Noise = margin,
        };
        return new(
            CommonMetrics.LogLoss,
            [Scores(candidate) with { Examples = rows }],
            [Scores(servedOnItsOwnRows)],
            Compare(slice)
        );
    }

    private static ModelComparison Compare(SliceScore slice) =>
        new()
        {
            Model = new("late", 2),
            Against = new("late", 1),
            Dataset = new("late", 2),
            Slices = [slice],
        };

    private static Dictionary<string, T> Metric<T>(string name, T value) =>
        new() { [name] = value };

    private static Evaluation Scores(double loss) =>
        new()
        {
            Split = "test",
            Examples = 1_000,
            Metrics = Metric("log_loss", loss),
            Baseline = Metric("log_loss", 0.69),
            ConfidenceIntervals = Metric(
                "log_loss",
                new ConfidenceInterval { Low = 0.9 * loss, High = 1.1 * loss }
            ),
        };
}
