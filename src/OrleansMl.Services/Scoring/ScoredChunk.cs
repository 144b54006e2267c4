using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Scoring;

/// <summary>A chunk's stored scores.</summary>
/// <param name="Statistics">Those of the scores; empty unless the job has an output dataset.</param>
public sealed record ScoredChunk(JobChunk Chunk, IReadOnlyList<SplitStatistics> Statistics)
    : IShardResult
{
    /// <inheritdoc/>
    public IEnumerable<ArtifactId> GetFiles() => Chunk.Artifact is { } file ? [file] : [];
}
