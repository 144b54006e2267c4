namespace OrleansMl.Services.Work.Shards;

/// <summary>What a helper needs before it takes shards.</summary>
/// <param name="Job">What all shards share, as JSON.</param>
/// <param name="CachePrefix">Where results are stored.</param>
[GenerateSerializer, Immutable]
[Alias("oml.SharedJob")]
internal sealed record SharedJob(
    [property: Id(0)] string Kind,
    [property: Id(1)] string Job,
    [property: Id(2)] string CachePrefix,
    [property: Id(3)] int MaxConcurrency
);
