using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Datasets;

/// <summary>A shard for a new version, with the version that describes its columns.</summary>
internal sealed record RevisionShard(DatasetManifest Source, DatasetShard Shard)
{
    /// <summary>The versions whose imports read its rows, in row order.</summary>
    public IEnumerable<int> Imports => Shard.GetRuns().Select(run => run.GetImportVersion());

    public static IEnumerable<RevisionShard> Of(DatasetManifest? version) =>
        version?.Shards.Select(shard => new RevisionShard(version, shard)) ?? [];
}
