using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>The current state of a scoring job.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceJobSnapshot")]
public sealed record InferenceJobSnapshot
{
    /// <summary>The job's ID.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The job's spec.</summary>
    [Id(1)]
    public required InferenceJobSpec Spec { get; init; }

    /// <summary>The job's phase.</summary>
    [Id(2)]
    public required InferenceJobPhase Phase { get; init; }

    /// <summary>The revision number, incremented on each change.</summary>
    [Id(3)]
    public long Revision { get; init; }

    /// <summary>
    /// The number of the job's latest attempt, or 0 if no attempt has started. The attempt number also serves as a fencing token: results
    /// from earlier attempts are rejected.
    /// </summary>
    [Id(4)]
    public int Attempt { get; init; }

    /// <summary>The silo that ran or is running the job's latest attempt.</summary>
    [Id(5)]
    public string Silo { get; init; } = "";

    /// <summary>The number of processed rows.</summary>
    [Id(6)]
    public long RowsDone { get; init; }

    /// <summary>The throughput in rows per second since the latest attempt started, or 0 if not yet known.</summary>
    [Id(7)]
    public double RowsPerSecond { get; init; }

    /// <summary>The chunks of rows that the job has finished scoring, in order.</summary>
    [Id(8)]
    public IReadOnlyList<JobChunk> Chunks { get; init; } = [];

    /// <summary>
    /// The artifact that holds the model's response. Used when the job scores a stored inference request instead of a dataset.
    /// </summary>
    [Id(9)]
    public ArtifactId? Result { get; init; }

    /// <summary>The dataset version that holds the scored rows.</summary>
    [Id(10)]
    public DatasetVersionId? ResultDataset { get; init; }

    /// <summary>The reason why the job failed.</summary>
    [Id(11)]
    public string? Error { get; init; }

    /// <summary>Whether cancellation was requested.</summary>
    [Id(12)]
    public bool CancelRequested { get; init; }

    /// <summary>When the job was submitted.</summary>
    [Id(13)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the latest attempt started.</summary>
    [Id(14)]
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>When the job ended.</summary>
    [Id(15)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>When the job's result expires.</summary>
    [Id(16)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>
    /// Notes on the job's data, such as rows that got no prediction and categories not seen in training. Null if there are no notes.
    /// </summary>
    [Id(17)]
    public JobNotes? Notes { get; init; }
}
