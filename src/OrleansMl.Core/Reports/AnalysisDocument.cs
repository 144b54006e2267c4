using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Reports;

/// <summary>The internal task that runs one analysis of a report in a worker process.</summary>
/// <param name="Model">The version.</param>
/// <param name="Dataset">The dataset version that its configuration is planned on.</param>
/// <param name="Name">The analysis.</param>
/// <param name="Request">Its request, as JSON.</param>
public sealed record AnalysisDocument(
    ModelVersionId Model,
    DatasetVersionId Dataset,
    string Name,
    ArtifactId Request
)
{
    /// <summary>The task's kind.</summary>
    public const string Kind = "report-analysis";

    /// <summary>The name of the task's file with the result.</summary>
    public const string ResultFile = "result.json";
}
