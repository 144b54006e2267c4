using OrleansMl.Contracts.Reports;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Reporting;

/// <summary>The wording that reports and backtests share.</summary>
public static class ScoreText
{
    public const string CostPerRow = "cost per row";

    public static string Format(double value) => ((ReportCell)value).ToString();

    /// <summary>Returns how a served figure relates to another, such as "12.0% below".</summary>
    public static string Relate(double served, double other) =>
        (served / other - 1) switch
        {
            double.NaN or (> -0.0005 and < 0.0005) => "equal to",
            double.PositiveInfinity => "above",
            var change => Invariant(
                $"{100 * Math.Abs(change):#,0.0}% {(change < 0 ? "below" : "above")}"
            ),
        };
}
