using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A completed chunk of a scoring job, which holds the predictions for a range of rows in row order.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobChunk")]
public sealed record JobChunk
{
    /// <summary>The chunk's index, from 0.</summary>
    [Id(0)]
    public required int Index { get; init; }

    /// <summary>The file that holds the chunk's predictions, or null if the chunk has no rows.</summary>
    [Id(1)]
    public ArtifactId? Artifact { get; init; }

    /// <summary>The number of rows.</summary>
    [Id(2)]
    public required long Rows { get; init; }

    /// <summary>The file's size in bytes.</summary>
    [Id(3)]
    public long Bytes { get; init; }

    /// <summary>The number of rows that the model could not score. They are not counted in <see cref="Rows"/>.</summary>
    [Id(4)]
    public long Unanswered { get; init; }

    /// <summary>
    /// Notes on the chunk's rows, such as categories not seen in training. When the chunk is stored, these notes move to the job, and
    /// this property becomes null.
    /// </summary>
    [Id(5)]
    public JobNotes? Notes { get; init; }
}
