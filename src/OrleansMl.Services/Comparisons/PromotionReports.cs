using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Models;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Comparisons;

/// <summary>Gets the reports that a promotion's rules need, and computes the missing ones as child tasks.</summary>
public sealed class PromotionReports(IGrainFactory grains, IProjects projects, TimeProvider time)
{
    /// <summary>Returns a version's reports, after trying the short and then the full one for any missing metric.</summary>
    /// <param name="promotion">The ID of the promotion's task.</param>
    /// <param name="metrics">The metrics that the rules name.</param>
    /// <param name="rows">The dataset that the promotion names, and its split; null if it names no dataset.</param>
    /// <param name="problems">Receives the reason if a report cannot be computed, and a warning if one evaluated blocked rows.</param>
    internal async Task<IReadOnlyList<ReportSummary>> GetAsync(
        string promotion,
        ModelVersionSnapshot version,
        IReadOnlyList<ReportedMetric> metrics,
        (DatasetVersionId Dataset, string Split)? rows,
        List<string> problems,
        CancellationToken stop
    )
    {
        if (metrics.Count == 0)
            return [];

        var grain = grains.GetGrain<IModelReportGrain>($"{version.Id}");
        var all = await grain.ListAsync(stop);
        if (rows is not { } named)
            return await CompleteAsync(metrics, null, null);
        if (version.Lineage is not { Config: not null, Dataset: { } trained })
            return await CompleteAsync(metrics, named.Dataset, named.Split);

        // Membership inference on a trained version is only possible with its own training dataset.
        var byPrivacy = metrics.ToLookup(metric => metric.Section == ReportSections.Privacy);
        var privacy = await CompleteAsync([.. byPrivacy[true]], trained, null);
        var others = await CompleteAsync([.. byPrivacy[false]], named.Dataset, named.Split);
        return
        [
            .. others.Select(report => KeepSections(report, privacy: false)),
            .. privacy.Select(report => KeepSections(report, privacy: true)),
        ];

        async Task<List<ReportSummary>> CompleteAsync(
            IReadOnlyList<ReportedMetric> needed,
            DatasetVersionId? dataset,
            string? split
        )
        {
            if (needed.Count == 0)
                return [];

            var stored = all.Where(IsRelevant).ToList();
            foreach (var full in new[] { false, true })
            {
                var usable = stored.FindAll(report => report.IsHeldOut != false);
                if (!needed.Any(metric => metric.IsWorthComputing(usable, full)))
                    continue;

                // A report on other rows still supplies the label column and the settings.
                var latest = usable.FirstOrDefault();
                if (split is not null && all is [var newest, ..])
                    latest = (latest ?? newest) with { Dataset = dataset };
                var request = ReportRequests.Adapt(
                    ReportRequests.Repeat(version.Id, latest, dataset?.ToString(), full),
                    split,
                    needed.Select(metric => metric.Group).OfType<string>(),
                    await ListColumnsAsync(
                        latest?.Dataset ?? dataset ?? version.Lineage.Dataset,
                        stop
                    )
                );
                if (await ComputeAsync(promotion, request, stop) is { } problem)
                {
                    problems.Add(
                        $"The report on {version.Id} could not be computed: {problem.TrimEnd('.')}"
                    );
                    break;
                }

                // A report without rows is kept, because it shows that the version cannot be evaluated.
                stored =
                [
                    .. (await grain.ListAsync(stop)).Where(report =>
                        IsRelevant(report) || (report.Dataset is null && report.IsFull == full)
                    ),
                    .. stored.Where(report => report.IsFull != full),
                ];
                if (stored is [{ IsHeldOut: false }, ..])
                    break;
            }

            var evaluated = needed.Select(metric => metric.FindIn(stored)?.Dataset);
            await WarnOfBlockedRowsAsync(evaluated.OfType<DatasetVersionId>(), problems, stop);
            return stored;

            bool IsRelevant(ReportSummary report) =>
                (dataset is null || report.Dataset == dataset)
                && (split is null || report.Split == split);
        }
    }

    // A stored report may be older than the block, so its own findings are not enough.
    private async Task WarnOfBlockedRowsAsync(
        IEnumerable<DatasetVersionId> datasets,
        List<string> problems,
        CancellationToken stop
    )
    {
        foreach (var dataset in datasets.Distinct())
        {
            if (await BlockedRows.FindWarningAsync(grains, dataset, stop) is not { } warning)
                continue;

            var problem = $"Warning: {warning.TrimEnd('.')}";
            if (!problems.Contains(problem))
                problems.Add(problem);
        }
    }

    private static ReportSummary KeepSections(ReportSummary report, bool privacy) =>
        report with
        {
            Metrics = report
                .Metrics.Where(section =>
                    section.Key == ReportSections.Privacy ? privacy : !privacy
                )
                .ToDictionary(section => section.Key, section => section.Value),
        };

    private async Task<IReadOnlyList<string>> ListColumnsAsync(
        DatasetVersionId? dataset,
        CancellationToken stop
    )
    {
        if (dataset is not { } id)
            return [];

        var manifest = await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .DescribeVersionAsync(id.Version, stop);
        return manifest is null ? [] : [.. manifest.Schema.Select(column => column.Name)];
    }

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
