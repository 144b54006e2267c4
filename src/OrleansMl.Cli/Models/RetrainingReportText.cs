using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Retraining.Core.Reporting;
using static System.FormattableString;

namespace OrleansMl.Cli.Models;

/// <summary>Prints the report of a period, with the verdict last.</summary>
internal static class RetrainingReportText
{
    public static void Show(CliSession session, RetrainingReport report)
    {
        var since =
            report.Since > DateTimeOffset.UnixEpoch
                ? Invariant($"from {report.Since.UtcDateTime:yyyy-MM-dd HH:mm} to")
                : "until";
        session.Line(
            Invariant($"{report.Model}, {since} {report.Until.UtcDateTime:yyyy-MM-dd HH:mm} UTC")
        );
        session.Line(
            Invariant(
                $"Cycles: {report.Cycles:N0}, of which {report.FailedCycles:N0} failed. Versions: {report.Promotions:N0} promoted, {report.Rejections:N0} rejected, {report.Rollbacks:N0} rolled back."
            )
        );
        session.Line(
            Invariant(
                $"Predictions: {report.Predictions:N0}, of which {report.OpenPredictions:N0} await an outcome. Outcomes: {report.Outcomes:N0}, of which {report.Scored:N0} are scored and {report.WaitingOutcomes:N0} await a cycle."
            )
        );
        var causes = report.HeldRows.Select(each => Invariant($"{each.Value:N0} {each.Key}"));
        session.Line(
            $"Held rows: {(report.HeldRows.Count == 0 ? "none" : string.Join(", ", causes))}."
        );
        if (report.Loss is { } loss)
            Tabulate(session, report, loss);
        session.Line(report.Verdict);
    }

    private static void Tabulate(CliSession session, RetrainingReport report, double loss)
    {
        List<string[]> rows = [Row("served", report.Scored, loss, report.Cost)];
        foreach (
            var (name, score) in new[]
            {
                ("rule", report.Rule),
                ("first version", report.FirstVersion),
                ("constant", report.Constant),
            }
        )
        {
            if (score is null)
                continue;

            rows.Add(Row(name, score.Rows, score.Loss, score.Cost));
            if (score.Rows < report.Scored)
                rows.Add(Row("served on those", score.Rows, score.ServedLoss, score.ServedCost));
        }

        string[] columns =
        [
            "predictions",
            "rows",
            MetricCatalog.WordsOf(report.Metric),
            ScoreText.CostPerRow,
        ];
        var shown = report.Cost is null ? ..^1 : ..;
        session.Table(columns[shown], rows.Select(IReadOnlyList<string> (row) => row[shown]));
    }

    private static string[] Row(string name, long rows, double loss, double? cost) =>
        [
            name,
            Invariant($"{rows:N0}"),
            ScoreText.Format(loss),
            cost is { } known ? ScoreText.Format(known) : "",
        ];
}
