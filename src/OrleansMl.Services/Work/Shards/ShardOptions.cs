using OrleansMl.Contracts.Documents;

namespace OrleansMl.Services.Work.Shards;

/// <summary>Imports, feature views, training sets, evaluations and scoring jobs work shard by shard, and share a large job among silos.</summary>
public sealed class ShardOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Shards";

    /// <summary>A job with fewer rows to compute stays on one silo. An import counts 32 bytes as a row. Default 250,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MinSharedRows { get; set; } = 250_000;

    /// <summary>The number of other silos' jobs that this silo takes shards from at a time; with 0, it takes none. Default 1.</summary>
    [Range(0, 256)]
    public int Slots { get; set; } = 1;
}
