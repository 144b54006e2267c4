using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Services.Scoring;

/// <summary>A scoring attempt's report: each chunk, then the final result.</summary>
internal sealed record ScoringStep
{
    public JobChunk? Chunk { get; init; }

    public ArtifactId? Result { get; init; }

    public DatasetVersionId? Dataset { get; init; }
}
