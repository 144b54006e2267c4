using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Retraining.Core.Backtests;

[assembly: ResultText<BacktestText, BacktestResult>(BacktestDocument.Kind)]

namespace OrleansMl.Cli.Work;

/// <summary>Prints the result of a backtest, with the verdict last.</summary>
internal sealed class BacktestText : IResultText<BacktestResult>
{
    public static void Show(CliSession session, BacktestResult result)
    {
        foreach (var table in BacktestReport.Tables(result).Reverse())
        {
            session.Line($"{table.Title}:");
            session.Table(
                table.Columns,
                table.Rows.Select(IReadOnlyList<string> (row) => [.. row.Select(cell => $"{cell}")])
            );
        }

        foreach (var note in result.Notes)
            session.Line($"note: {note}");
        session.Line(BacktestReport.Summarize(result));
        session.Line(result.Verdict);
    }
}
