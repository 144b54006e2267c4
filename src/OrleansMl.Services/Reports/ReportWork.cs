using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Reports;

/// <summary>Computes a model report and stores it with the version.</summary>
internal sealed class ReportWork(
    IGrainFactory grains,
    ReportBuilder builder,
    ModelReports reports,
    IArtifactStore store,
    IProjects projects,
    TimeProvider time
) : IWork<ReportDocument, ReportSummary>, IDerivedWork<ReportDocument, ReportSummary>
{
    public static WorkTraits Traits =>
        new()
        {
            KeepsRows = true,
            SubjectPage = "models/{subject}",
            DeletedWith = DeletionKinds.Model,
        };

    public async Task<IReadOnlyList<string>> FindInputsAsync(
        ReportDocument document,
        CancellationToken cancellationToken
    )
    {
        if (document is { Compute: not null, Full: false })
            throw new InvalidInputException(
                "compute: only the full report uses a compute slot. Set full: true, or remove the key."
            );

        var subject = await ReportSubject.FindAsync(grains, document, cancellationToken);
        var datasets = new[] { subject.Dataset, subject.Training }.OfType<DatasetManifest>();
        return
        [
            LineageNodeIds.Of(subject.Version.Id),
            .. datasets.Select(dataset => LineageNodeIds.Of(dataset.Id)),
        ];
    }

    // Promotion rules read the newest report, so reusing an older one would not have the effect of the request.
    public async Task<bool> IsReusableAsync(
        ReportSummary result,
        CancellationToken cancellationToken
    ) =>
        result.FailedSections.Count == 0
        && (await reports.FindAsync(result.Model, full: null, cancellationToken))?.Artifact
            == result.Artifact
        // A report from before its rows were blocked lacks the warning.
        && (
            result.Dataset is not { } rows
            || await BlockedRows.FindWarningAsync(grains, rows, cancellationToken) is null
        );

    public async Task<ReportSummary> RunAsync(
        WorkContext<ReportDocument, ReportSummary> work,
        CancellationToken stop
    )
    {
        // An alias or a dataset may have moved on since the task was submitted.
        var request = work.Document with
        {
            Model = work.MadeOf[0]["model/".Length..],
            Dataset = work.MadeOf.ElementAtOrDefault(1)?["data/".Length..] ?? work.Document.Dataset,
        };
        var subject = await ReportSubject.FindAsync(grains, request, stop);
        var worker = request.Full
            ? new ReportWorker(
                work.Id,
                subject,
                request.Compute,
                grains,
                store,
                projects,
                time,
                stop
            )
            : null;

        var report = await builder.BuildAsync(
            subject,
            request,
            worker,
            done => work.ReportAsync(done, ReportSections.Names.Count, "sections"),
            stop
        );
        return await reports.StoreAsync(report, work.Start.Document, replace: true, stop);
    }
}
