using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>The digests of a shard's runs, in row order.</summary>
internal sealed record ShardDigest(IReadOnlyList<RunDigest> Runs) : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() => [];
}
