using OrleansMl.Contracts.Reports;

namespace OrleansMl.Cli.Reports;

/// <summary>Prints the comparison of two reports.</summary>
internal static class ReportComparisonText
{
    public static void Show(CliSession session, ReportComparison comparison)
    {
        foreach (var finding in comparison.NewFindings)
            session.Line($"Only in {comparison.Model}: {finding.Message} ({finding.Figure})");
        foreach (var finding in comparison.ResolvedFindings)
            session.Line($"Only in {comparison.Against}: {finding.Message} ({finding.Figure})");

        session.Table(
            comparison.Metrics,
            ("metric", change => change.Name),
            ($"{comparison.Model}", change => $"{change.Model?.Value:G4}"),
            ($"{comparison.Against}", change => $"{change.Against?.Value:G4}"),
            ("difference", change => $"{(change.Difference > 0 ? "+" : "")}{change.Difference:G3}"),
            ("verdict", change => change.Verdict ?? "")
        );
        foreach (var note in comparison.Notes)
            session.Line($"Note: {note}");
    }
}
