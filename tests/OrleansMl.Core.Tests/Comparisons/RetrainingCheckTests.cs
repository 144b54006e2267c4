using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;

namespace OrleansMl.Core.Tests.Comparisons;

public sealed class RetrainingCheckTests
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

    private static RetrainingCheck Check(double candidate, double served, double servedOnItsOwnRows)
    {
        var comparison = new ModelComparison
        {
            Model = new("late", 2),
            Against = new("late", 1),
            Dataset = new("late", 2),
            Slices =
            [
                new()
                {
                    Slice = "all",
                    Rows = 1_000,
                    Metrics = Metric("logLoss", candidate),
                    Against = Metric("logLoss", served),
                    Gain = served - candidate,
                    Noise = 0.001,
                },
            ],
        };
        return new([Scores(candidate)], [Scores(servedOnItsOwnRows)], comparison);
    }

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
