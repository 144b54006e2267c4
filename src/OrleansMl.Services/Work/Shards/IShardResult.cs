using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Services.Work.Shards;

/// <summary>The result of one shard.</summary>
public interface IShardResult
{
    /// <summary>Lists the stored files that the result refers to, which the cache keeps with it.</summary>
    IEnumerable<ArtifactId> GetFiles();
}
