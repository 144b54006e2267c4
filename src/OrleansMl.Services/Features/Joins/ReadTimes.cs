using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Joins;

/// <summary>The times at which the rows of a shard read features.</summary>
internal sealed record ReadTimes(TimeInterval Interval) : IShardResult
{
    public IEnumerable<ArtifactId> GetFiles() => [];
}
