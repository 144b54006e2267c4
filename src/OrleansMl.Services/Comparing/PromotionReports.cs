using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Models;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Trust;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Comparing;

/// <summary>Gets the reports that a promotion's rules need, and computes the missing ones as child tasks.</summary>
public sealed class PromotionReports(IGrainFactory grains, IProjects projects, TimeProvider time)
{
    /// <summary>Returns a version's reports, after trying the short and then the full one for any missing metric.</summary>
    /// <param name="promotion">The ID of the promotion's task.</param>
    /// <param name="version">The version.</param>
    /// <param name="metrics">The metrics that the rules name.</param>
    /// <param name="dataset">The dataset that the promotion names, on which an imported version is judged; null if it names none.</param>
    /// <param name="problems">Receives the reason if a report cannot be computed.</param>
    /// <param name="stop">Ends the wait.</param>
    internal async Task<IReadOnlyList<ReportSummary>> GetAsync(
        string promotion,
        ModelVersionSnapshot version,
        IReadOnlyList<ReportedMetric> metrics,
        DatasetVersionId? dataset,
        List<string> problems,
        CancellationToken stop
    )
    {
        if (metrics.Count == 0)
            return [];

        var grain = grains.GetGrain<IModelReportGrain>($"{version.Id}");
        var rows = FindHoldOut(version, dataset);
        var all = await grain.ListAsync(stop);
        var stored = Relevant(all);
        foreach (var full in new[] { false, true })
        {
            var usable = stored.Where(report => report.IsHeldOut != false).ToList();
            if (metrics.All(metric => metric.FindIn(usable) is not null))
                break;
            if (
                usable.Exists(report =>
                    (report.IsFull || !full)
                    && !metrics.Any(metric => report.FailedSections.Contains(metric.Section))
                )
            )
                continue;

            // A report on other rows still supplies the label column and the settings.
            var latest = usable.FirstOrDefault();
            if (rows is not null && all is [var newest, ..])
                latest = (latest ?? newest) with { Dataset = rows };
            var request = ReportRequests.Repeat(version.Id, latest, rows?.ToString(), full);
            if (await ComputeAsync(promotion, request, stop) is { } problem)
            {
                problems.Add(
                    $"The report on {version.Id} could not be computed: {problem.TrimEnd('.')}"
                );
                break;
            }

            stored = Relevant(await grain.ListAsync(stop));
            if (stored is [{ IsHeldOut: false }, ..])
                break;
        }
        return stored;

        List<ReportSummary> Relevant(IEnumerable<ReportSummary> reports) =>
            [
                .. reports.Where(report =>
                    rows is null || report.Dataset is null || report.Dataset == rows
                ),
            ];
    }

    /// <summary>Returns the promotion's dataset if the version has no test rows of its own and was not trained on that dataset.</summary>
    private static DatasetVersionId? FindHoldOut(
        ModelVersionSnapshot version,
        DatasetVersionId? dataset
    ) =>
        version.Lineage is { Config: null } or { Dataset: null }
        && dataset?.Name != version.Lineage.Dataset?.Name
            ? dataset
            : null;

    private async Task<string?> ComputeAsync(
        string promotion,
        string request,
        CancellationToken stop
    )
    {
        var id = projects.Qualify(
            projects.OwnerOf(promotion),
            $"report-{Derivations.HashOf(promotion, request)[..24]}"
        );
        var task = grains.GetGrain<IWorkGrain>(id);
        var spec = new WorkSpec
        {
            Kind = ReportDocument.Kind,
            Document = request,
            SubmittedBy = $"report/{promotion}",
        };
        try
        {
            var done = await AwaitedWork.DoAsync(task, spec, time, stop);
            return done.Phase is WorkPhase.Succeeded
                ? null
                : done.Error ?? $"task '{id}' was cancelled";
        }
        catch (Exception error) when (error is InvalidInputException or NotFoundException)
        {
            return error.Message;
        }
        catch (OperationCanceledException)
        {
            if (await AwaitedWork.IsCancelledAsync(grains.GetGrain<IWorkGrain>(promotion), time))
                await AwaitedWork.CancelAsync(task, time);
            throw;
        }
    }
}
