namespace OrleansMl.Services.Work.Shards;

/// <summary>A shard that a helper has taken.</summary>
/// <param name="Hash">The hash of its cache key.</param>
/// <param name="Shard">The shard, as JSON.</param>
[GenerateSerializer, Immutable]
[Alias("oml.ShardAssignment")]
internal sealed record ShardAssignment(
    [property: Id(0)] int Index,
    [property: Id(1)] string Hash,
    [property: Id(2)] string Shard
);
