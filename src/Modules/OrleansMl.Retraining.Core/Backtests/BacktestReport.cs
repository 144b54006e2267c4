using System.Globalization;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Reports.Rendering;
using OrleansMl.Retraining.Core.Reporting;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Arranges a backtest's result as charts and tables, for the terminal, the console and a standalone page.</summary>
public static class BacktestReport
{
    private static readonly (string Name, Func<BacktestScores, double?> Of)[] Ways =
    [
        ("served", scores => scores.Served),
        ("rule", scores => scores.Rule),
        ("constant", scores => scores.Constant),
        ("never updated", scores => scores.NeverUpdated),
        ("retrained", scores => scores.Retrained),
    ];

    private static readonly BacktestScores Unscored = new()
    {
        Served = 0,
        Constant = 0,
        NeverUpdated = 0,
    };

    /// <summary>Returns a self-contained HTML page.</summary>
    public static string RenderPage(BacktestResult result) =>
        ReportHtml.RenderPage($"Backtest of {result.Model}", RenderBody(result));

    /// <summary>Returns a fragment for a page that includes <see cref="ReportHtml.StyleSheet"/>.</summary>
    public static string RenderBody(BacktestResult result) =>
        ReportHtml.RenderSection(
            [result.Verdict, Summarize(result)],
            new()
            {
                Name = "backtest",
                Title = "Periods",
                Charts = [.. Charts(result)],
                Tables = [.. Tables(result)],
                Notes = result.Notes,
            }
        );

    /// <summary>Describes what was replayed, and counts the decisions.</summary>
    public static string Summarize(BacktestResult result)
    {
        var total = result.Total;
        return $"Trained on {Plurals.Count(result.TrainingRows, "row")} of {result.Dataset}, then replayed {Plurals.Count(total.Rows, "row")} from {Format(total.Start, result)} to {Format(total.End, result)} UTC: {Plurals.Count(result.Cycles, "cycle")}, {Plurals.Count(total.Promotions, "promotion")}, {Plurals.Count(total.Rollbacks, "rollback")}, {Plurals.Count(total.HeldRows, "held row")}.{(total.RuleRows > 0 ? $" The rule served {Plurals.Count(total.RuleRows, "row")}." : "")}";
    }

    /// <summary>Returns the loss per period, the cost per period if there is one, and the decisions if there are any.</summary>
    public static IEnumerable<ReportTable> Tables(BacktestResult result)
    {
        foreach (var (name, title, scores) in Measures(result))
            yield return Tabulate(result, name, title, scores);
        if (result.Events.Count > 0)
            yield return new()
            {
                Name = "decisions",
                Title = "Decisions",
                Columns = ["time", "decision", "version", "rows", "reason"],
                Rows =
                [
                    .. result.Events.Select(
                        IReadOnlyList<ReportCell> (each) =>
                            [
                                Invariant($"{each.At.UtcDateTime:yyyy-MM-dd HH:mm}"),
                                each.Kind is BacktestEventKind.RolledBack
                                    ? "rolled back"
                                    : $"{each.Kind}".ToLowerInvariant(),
                                each.Version ?? double.NaN,
                                each.Rows > 0 ? each.Rows : double.NaN,
                                each.Reason,
                            ]
                    ),
                ],
            };
    }

    internal static string NameOf(string metric) => metric == "rmse" ? "RMSE" : "log loss";

    private static IEnumerable<(
        string Name,
        string Title,
        Func<BacktestPeriod, BacktestScores?> Scores
    )> Measures(BacktestResult result)
    {
        yield return ("loss", NameOf(result.Metric), period => period.Loss);
        if (result.Total.Cost is not null)
            yield return ("cost", ScoreText.CostPerRow, period => period.Cost);
    }

    private static ReportTable Tabulate(
        BacktestResult result,
        string name,
        string measure,
        Func<BacktestPeriod, BacktestScores?> scores
    )
    {
        var ways = WaysOf(result);
        return new()
        {
            Name = name,
            Title = $"The {measure} by period",
            Columns =
            [
                "period",
                "rows",
                .. ways.Select(way => way.Name),
                "version",
                "promotions",
                "rollbacks",
                "held rows",
            ],
            Rows =
            [
                .. result.Periods.Select(period => Row(Format(period.Start, result), period)),
                Row("all", result.Total),
            ],
        };

        IReadOnlyList<ReportCell> Row(string label, BacktestPeriod period) =>
            [
                label,
                (double)period.Rows,
                .. ways.Select(way => (ReportCell)ValueOf(scores(period), way.Of)),
                (double)period.Version,
                (double)period.Promotions,
                (double)period.Rollbacks,
                (double)period.HeldRows,
            ];
    }

    private static IEnumerable<ReportChart> Charts(BacktestResult result)
    {
        foreach (var (name, measure, scores) in Measures(result))
            yield return Chart(
                name,
                $"The {measure} by period",
                measure,
                WaysOf(result)
                    .Select(way => Series(way.Name, period => ValueOf(scores(period), way.Of)))
            ) with
            {
                Description = "Lower is better.",
            };
        if (result.Total.MeanLabel is not null)
            yield return Chart(
                "level",
                "The mean prediction and label",
                "mean",
                [
                    Series("served", period => period.MeanPrediction ?? double.NaN),
                    Series("label", period => period.MeanLabel ?? double.NaN),
                ]
            );
        yield return Chart(
            "versions",
            "Promotions and rollbacks",
            "count",
            [
                Series("promotions", period => period.Promotions),
                Series("rollbacks", period => period.Rollbacks),
            ]
        );
        if (result.Total.HeldRows > 0)
            yield return Chart(
                "held",
                "Held rows",
                "rows",
                [Series("held rows", period => period.HeldRows)]
            );

        ReportChart Chart(
            string name,
            string title,
            string axis,
            IEnumerable<ReportSeries> series
        ) =>
            new()
            {
                Name = name,
                Title = title,
                Kind = ChartKind.Line,
                XLabel = "period",
                YLabel = axis,
                Categories = [.. result.Periods.Select(period => Label(period.Start, result))],
                Series = [.. series],
            };

        ReportSeries Series(string name, Func<BacktestPeriod, double> value) =>
            new() { Name = name, Y = [.. result.Periods.Select(value)] };
    }

    private static (string Name, Func<BacktestScores, double?> Of)[] WaysOf(
        BacktestResult result
    ) => Array.FindAll(Ways, way => way.Of(result.Total.Loss ?? Unscored) is not null);

    private static double ValueOf(BacktestScores? scores, Func<BacktestScores, double?> way) =>
        (scores is null ? null : way(scores)) ?? double.NaN;

    private static string Format(DateTimeOffset time, BacktestResult result) =>
        time.UtcDateTime.ToString(
            result.PeriodSeconds switch
            {
                >= TimeSpan.SecondsPerDay => "yyyy-MM-dd",
                >= TimeSpan.SecondsPerMinute => "yyyy-MM-dd HH:mm",
                _ => "yyyy-MM-dd HH:mm:ss",
            },
            CultureInfo.InvariantCulture
        );

    // An axis has room for 12 characters, so a time loses its year or its date.
    private static string Label(DateTimeOffset time, BacktestResult result) =>
        Format(time, result) switch
        {
            { Length: 16 } minutes => minutes[5..],
            { Length: 19 } seconds => seconds[11..],
            var date => date,
        };
}
