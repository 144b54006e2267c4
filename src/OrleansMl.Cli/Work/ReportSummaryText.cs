using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Reports;

[assembly: ResultText<ReportSummaryText, ReportSummary>(ReportDocument.Kind)]

namespace OrleansMl.Cli.Work;

/// <summary>Prints the result of a report task.</summary>
internal sealed class ReportSummaryText : IResultText<ReportSummary>
{
    public static void Show(CliSession session, ReportSummary result) =>
        session.Line(
            $"{result.Critical} critical findings and {result.Warnings} warnings; to read the report, run: oml model report {result.Model}{(result.IsFull ? " --full" : "")}"
        );
}
