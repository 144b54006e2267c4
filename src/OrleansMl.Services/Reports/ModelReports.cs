using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Reports;

/// <summary>Stores and reads the reports of model versions. Callers check that the user may read the report's dataset.</summary>
public sealed class ModelReports(
    IGrainFactory grains,
    Lazy<IArtifactStore> store,
    IOptions<ReportOptions> options
)
{
    /// <summary>Returns the summary of a stored report; null if there is none.</summary>
    /// <param name="full">True: the full report; false: the short one; null: the newer of them.</param>
    public async Task<ReportSummary?> FindAsync(
        ModelVersionId model,
        bool? full,
        CancellationToken cancellationToken
    )
    {
        var stored = await grains
            .GetGrain<IModelReportGrain>($"{model}")
            .ListAsync(cancellationToken);
        return stored.FirstOrDefault(report => full is null || report.IsFull == full);
    }

    /// <summary>Reads a stored report.</summary>
    public async Task<ModelReport> ReadAsync(
        ReportSummary summary,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(summary);
        await using var json = await store.Value.OpenReadAsync(
            summary.Artifact,
            range: null,
            cancellationToken
        );
        return (
            await JsonSerializer.DeserializeAsync<ModelReport>(
                json,
                ContractsJson.Options,
                cancellationToken
            )
        )!;
    }

    /// <summary>Stores a report with its version.</summary>
    internal async Task<ReportSummary> StoreAsync(
        ModelReport report,
        string request,
        bool replace,
        CancellationToken cancellationToken
    )
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(report, ContractsJson.Options);
        if (json.Length > options.Value.MaxBytes)
            json = JsonSerializer.SerializeToUtf8Bytes(WithoutPlots(report), ContractsJson.Options);

        // Automatic reports have no enclosing scope, and the grain may add its reference on another silo.
        using var writes = new ArtifactWriteScope();
        using var content = new MemoryStream(json);
        var summary = new ReportSummary
        {
            Model = report.Model,
            IsFull = report.IsFull,
            Artifact = (await store.Value.PutAsync(content, cancellationToken)).Id,
            Dataset = report.Dataset,
            TrainingDataset = report.TrainingDataset,
            Split = report.Split,
            Rows = report.Rows,
            IsHeldOut = report.IsHeldOut,
            Metrics = report.Sections.ToDictionary(
                section => section.Name,
                IReadOnlyDictionary<string, double> (section) =>
                    section.Metrics.ToDictionary(metric => metric.Name, metric => metric.Value)
            ),
            Critical = report.Findings.Count(finding =>
                finding.Severity is FindingSeverity.Critical
            ),
            Warnings = report.Findings.Count(finding =>
                finding.Severity is FindingSeverity.Warning
            ),
            FailedSections = report
                .Sections.Where(section => section.Error is not null)
                .Select(section => section.Name)
                .ToArray(),
            Request = request,
            Titles = report
                .GetMetrics()
                .ToDictionary(metric => metric.Key, metric => metric.Value.Title),
            CreatedAt = report.CreatedAt,
        };
        await grains
            .GetGrain<IModelReportGrain>($"{report.Model}")
            .StoreAsync(summary, replace, cancellationToken);
        return summary;
    }

    private static ModelReport WithoutPlots(ModelReport report) =>
        report with
        {
            Sections =
            [
                .. report.Sections.Select(section => section with { Charts = [], Galleries = [] }),
            ],
            Notes =
            [
                .. report.Notes,
                $"The charts and images were left out because the report exceeded {ReportOptions.Section}:{nameof(ReportOptions.MaxBytes)}.",
            ],
        };
}
