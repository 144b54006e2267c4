using System.CommandLine;
using OrleansMl.Cli.Work;
using OrleansMl.Client;
using OrleansMl.Client.Reports;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Reports.Rendering;

namespace OrleansMl.Cli.Reports;

/// <summary><c>oml model report</c>.</summary>
internal static class ReportCommand
{
    public static Command Build()
    {
        var command = new Command(
            "report",
            "Report on a model version: findings, performance, debugging, interpretability, robustness and privacy. Without options, show the stored report."
        );
        var model = command.Argument<string>(
            "MODEL",
            "The version, as name@version or name@alias. A name alone means the latest version."
        );
        var requestOf = ReportFlags.AddTo(command);
        var against = command.Option<string?>(
            "--against VERSION",
            "Compare with the report of another version, given by number or alias. For a version of a different model, write NAME@VERSION."
        );
        var export = command.Option<string?>(
            "--export DIR",
            "Also write the report's tables and per-row values, such as SHAP values and losses, as CSV files."
        );
        var again = command.Option<bool>(
            "--again",
            "Compute the report again, even if a stored report exists."
        );
        var html = command.Option<string?>(
            "--html FILE",
            "Also save the report as one self-contained HTML file with plots."
        );
        command.Examples(
            "oml model report churn@3",
            "oml model report churn@3 --html churn.html",
            "oml model report churn@3 --full --group region",
            "oml model report churn@3 --against champion",
            "oml model report imported@1 --data customers --label churned"
        );

        return command.Runs(async session =>
        {
            var request = requestOf(session, session.Get(model));
            var report = await GetAsync(session, request, session.Get(again));
            if (session.Get(export) is { } folder)
                await ReportExport.WriteAsync(session, report, folder);
            if (session.Get(html) is { } file)
            {
                await File.WriteAllTextAsync(file, ReportHtml.Render(report), session.Stopping);
                session.Note($"Saved {file}");
            }

            if (session.Get(against) is { } other)
            {
                var reference = other.Contains('@', StringComparison.Ordinal)
                    ? other
                    : $"{report.Model.Name}@{other}";
                var comparison = ReportComparison.Of(
                    report,
                    await GetAsync(session, request with { Model = reference }, session.Get(again))
                );
                session.Result(comparison, () => ReportComparisonText.Show(session, comparison));
                return ExitCodes.Done;
            }

            session.Result(report, () => ReportText.Write(report, session.Environment.Out));
            return report.Sections.Any(section => section.Error is not null)
                ? ExitCodes.Failed
                : ExitCodes.Done;
        });
    }

    /// <summary>Returns the stored report if the request has no options, so that a reader needs no permission to submit tasks.</summary>
    private static async Task<ModelReport> GetAsync(
        CliSession session,
        ReportRequest request,
        bool again
    )
    {
        var reports = session.Client.Reports;
        if (
            !again
            && request
                is { Dataset: null, Label: null, Split: null, Groups.Count: 0, Settings.Count: 0 }
        )
        {
            var parts = request.Model.Split('@', 2);
            try
            {
                return await reports.GetAsync(
                    parts[0],
                    parts.ElementAtOrDefault(1) ?? "latest",
                    request.Full ? true : null,
                    session.Stopping
                );
            }
            catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.NotFound)
            {
                // It is computed below, which also explains an unknown version.
            }
        }
        return await reports.ComputeAsync(
            request,
            again,
            request.Full && !session.Json ? new TaskNotes(session) : null,
            session.Stopping
        );
    }

    /// <summary>Writes a line to standard error whenever a long report has advanced.</summary>
    private sealed class TaskNotes(CliSession session) : IProgress<WorkSnapshot>
    {
        private string? _last;

        public void Report(WorkSnapshot value)
        {
            if (value.Phase >= WorkPhase.Succeeded || WorkText.Line(value) == _last)
                return;
            _last = WorkText.Line(value);
            session.Note(_last);
        }
    }
}
