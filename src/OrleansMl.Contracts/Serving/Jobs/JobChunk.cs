using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Serving.Jobs;

/// <summary>A completed chunk of a job: the predictions for its rows, in row order.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.JobChunk")]
public sealed record JobChunk
{
    /// <summary>The chunk's index, from 0.</summary>
    [Id(0)]
    public required int Index { get; init; }

    /// <summary>The chunk's file; null if it has no rows.</summary>
    [Id(1)]
    public ArtifactId? Artifact { get; init; }

    /// <summary>The number of rows.</summary>
    [Id(2)]
    public required long Rows { get; init; }

    /// <summary>The file's size in bytes.</summary>
    [Id(3)]
    public long Bytes { get; init; }

    /// <summary>The number of rows without a prediction, not included in <see cref="Rows"/>.</summary>
    [Id(4)]
    public long Unanswered { get; init; }

    /// <summary>Notes on the chunk's rows. Null in a stored chunk, because the job merges the notes of all chunks into one set.</summary>
    [Id(5)]
    public JobNotes? Notes { get; init; }
}
