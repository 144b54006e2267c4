using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Retraining.Core.Reporting;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>
/// Says in words whether continuous training pays. The rows of one period share their model and their drift, so a difference counts as
/// clear only if a paired t-test over the periods, weighted by their rows, finds it at the 5% level.
/// </summary>
public static class BacktestVerdict
{
    private const double Level = 0.05;

    public static string Of(BacktestResult result)
    {
        if (result.Total.Loss is not { } loss)
            return "No replayed row has a label, so nothing could be scored.";

        var conclusion = (
            Compare(result, scores => scores.Constant),
            Compare(result, scores => scores.NeverUpdated)
        ) switch
        {
            (> 0, _) => "A constant would have been better than this model.",
            (_, > 0) => "Continuous training would have been worse than never updating.",
            (0, _) => "The model is not clearly better than a constant.",
            (_, 0) => "The model beats a constant, and updating it makes no clear difference.",
            _ => "Continuous training pays.",
        };
        if (loss.Rule is not null)
            conclusion =
                result.Total.RuleRows == result.Total.Rows
                    ? "No model clearly beats the rule, so the rule serves throughout."
                    : Compare(
                        result,
                        scores => scores.Rule!.Value,
                        byCost: result.Total.Cost is not null
                    ) switch
                    {
                        > 0 => "The rule alone would have been better.",
                        0 => "The model is not clearly better than the rule.",
                        _ => $"The model beats the rule. {conclusion}",
                    };

        var cost = result.Total.Cost is { } costs
            ? $" {Describe(ScoreText.CostPerRow, costs)}"
            : "";
        return $"{conclusion} {Describe(BacktestReport.NameOf(result.Metric), loss)}{cost}";
    }

    /// <summary>Returns -1 if the served loss or cost is clearly lower than another, 1 if it is clearly higher, and otherwise 0.</summary>
    private static int Compare(
        BacktestResult result,
        Func<BacktestScores, double> other,
        bool byCost = false
    )
    {
        // Only squared errors add up over rows.
        var power = result.Metric == "rmse" ? 2 : 1;
        var periods = result
            .Periods.Where(period => period.Loss is not null)
            .Select(period =>
            {
                var scores = (byCost ? period.Cost : period.Loss)!;
                return (
                    Rows: (double)period.Scored,
                    Excess: Math.Pow(scores.Served, power) - Math.Pow(other(scores), power)
                );
            })
            .ToList();
        if (periods.Count < 2)
            return 0;

        var rows = periods.Sum(period => period.Rows);
        var mean = periods.Sum(period => period.Rows * period.Excess) / rows;
        var variance =
            periods.Sum(period => Math.Pow(period.Rows / rows * (period.Excess - mean), 2))
            * periods.Count
            / (periods.Count - 1);
        var p = SpecialFunctions.TwoSidedStudent(mean / Math.Sqrt(variance), periods.Count - 1);
        return p < Level ? Math.Sign(mean) : 0;
    }

    private static string Describe(string metric, BacktestScores scores)
    {
        var constant = $"{Relate(scores.Constant)} a constant";
        var never = $"{Relate(scores.NeverUpdated)} never updating";
        var others = scores.Retrained is { } retrained
            ? $"{constant}, {never}, and {Relate(retrained)} retraining from scratch"
            : $"{constant}, and {never}";
        var rule = scores.Rule is { } own ? $"{Relate(own)} the rule, " : "";
        return $"The served {metric} of {ScoreText.Format(scores.Served)} is {rule}{others}.";

        string Relate(double other) => ScoreText.Relate(scores.Served, other);
    }
}
