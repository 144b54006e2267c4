using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Metrics;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Reporting;

/// <summary>Says in one sentence whether a period's predictions were better than what the application would have had without the model.</summary>
public static class ReportVerdict
{
    // With more rows outstanding, the figures can still change much: late outcomes often differ from early ones.
    private const double MaxOutstanding = 0.05;

    public static string Of(RetrainingReport report)
    {
        if (report.Predictions == 0)
            return "No prediction was stored in this period.";

        var outstanding = report.WaitingOutcomes + report.OpenPredictions;
        var caveat =
            outstanding > MaxOutstanding * (outstanding + report.Scored)
                ? Invariant(
                    $"; {outstanding:N0} of {Plurals.Count(report.Predictions, "prediction")} still {(outstanding == 1 ? "awaits" : "await")} an outcome or a cycle"
                )
                : "";
        if (report.Scored < RaceTally.MinRows)
            return $"With {Plurals.Count(report.Scored, "scored outcome")}, the model cannot be judged{caveat}.";

        (string Name, BaselineScore? Score)[] baselines =
        [
            ("the rule", report.Rule),
            ("a constant", report.Constant),
            ("the first version", report.FirstVersion),
        ];
        var (name, score) = Array.Find(baselines, each => each.Score?.Rows >= RaceTally.MinRows);
        if (score is null)
            return $"The {Plurals.Count(report.Scored, "scored outcome")} have no baseline to be compared with{caveat}.";

        var (served, other) = FiguresOf(score);
        if (name == baselines[0].Name && score.Loss == score.ServedLoss)
            return $"The served predictions were those of the rule, on {Plurals.Count(score.Rows, "outcome")}{caveat}.";

        var conclusion = (score.IsDifferenceClear, served < other) switch
        {
            (true, true) => $"were better than {name}",
            (true, false) => $"were worse than {name}",
            _ => $"did not clearly differ from {name}",
        };

        // A lead over one baseline must not hide that another was better.
        var better = Array.Find(baselines, each =>
            each.Name != name
            && each.Score is { IsDifferenceClear: true } rival
            && FiguresOf(rival) is var (own, its)
            && own > its
        );
        var measure = score.Cost is null
            ? MetricCatalog.WordsOf(report.Metric)
            : ScoreText.CostPerRow;
        return $"{(caveat.Length > 0 ? "So far, the" : "The")} served predictions {conclusion}: on {Plurals.Count(score.Rows, "outcome")}, their {measure} of {ScoreText.Format(served)} is {ScoreText.Relate(served, other)} its {ScoreText.Format(other)}{(better.Name is null ? "" : $", but {better.Name} was better")}{caveat}.";
    }

    private static (double Served, double Baseline) FiguresOf(BaselineScore score) =>
        (score.ServedCost ?? score.ServedLoss, score.Cost ?? score.Loss);
}
