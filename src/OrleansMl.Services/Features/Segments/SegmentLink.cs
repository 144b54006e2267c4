using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>The result of <see cref="SegmentLinker"/>.</summary>
/// <param name="File">The keys with corrections across segments; null if there are none.</param>
internal sealed record SegmentLink(SegmentOverlap Overlap, ArtifactId? File, long Bytes)
    : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() => File is { } file ? [file] : [];
}
