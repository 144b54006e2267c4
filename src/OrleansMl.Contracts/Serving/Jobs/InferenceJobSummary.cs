using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>
/// The summary of a scoring job that appears in job lists. The summary is serialized as JSON with <see cref="ContractsJson"/>.
/// </summary>
public sealed record InferenceJobSummary
{
    /// <summary>The job's ID.</summary>
    public required string Id { get; init; }

    /// <summary>The model version.</summary>
    public required ModelVersionId Model { get; init; }

    /// <summary>The dataset version that is scored, or null if the job scores a stored inference request.</summary>
    public DatasetVersionId? Dataset { get; init; }

    /// <summary>The job's phase.</summary>
    public required InferenceJobPhase Phase { get; init; }

    /// <summary>The number of processed rows.</summary>
    public long RowsDone { get; init; }

    /// <summary>The total number of rows.</summary>
    public long Rows { get; init; }

    /// <summary>The dataset version that holds the scored rows.</summary>
    public DatasetVersionId? ResultDataset { get; init; }

    /// <summary>The reason why the job failed; at most 500 characters.</summary>
    public string? Error { get; init; }

    /// <summary>When the job was submitted.</summary>
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the job ended.</summary>
    public DateTimeOffset? EndedAt { get; init; }
}
