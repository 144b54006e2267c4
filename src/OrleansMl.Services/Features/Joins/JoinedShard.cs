using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Joins;

/// <summary>A shard with its features.</summary>
/// <param name="Statistics">The statistics of the added columns.</param>
/// <param name="Counts">What the rows found in each view.</param>
internal sealed record JoinedShard(
    DatasetShard Shard,
    IReadOnlyList<SplitStatistics> Statistics,
    IReadOnlyList<JoinCounts> Counts
) : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() => [Shard.Artifact];
}
