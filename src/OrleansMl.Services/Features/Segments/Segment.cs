using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Features;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>The events of consecutive shards, as a feature file.</summary>
internal sealed record Segment(
    ArtifactId File,
    long Bytes,
    FeatureFileMetadata Metadata,
    SkippedRows Skipped
) : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() => [File];
}
