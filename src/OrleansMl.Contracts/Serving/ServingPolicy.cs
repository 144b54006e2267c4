using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The serving settings for all versions of a model. Each section controls one aspect; an omitted section uses its defaults. The
/// policy is always replaced as a whole, never modified in place.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServingPolicy")]
public sealed record ServingPolicy
{
    /// <summary>The default policy.</summary>
    public static ServingPolicy Default { get; } = new();

    /// <summary>How concurrent requests are batched and queued; null means <see cref="BatchingPolicy.Default"/>.</summary>
    [Id(0)]
    public BatchingPolicy? Batching { get; init; }

    /// <summary>Which versions serve requests.</summary>
    [Id(1)]
    public TrafficPolicy? Traffic { get; init; }

    /// <summary>Which responses are cached; null disables caching.</summary>
    [Id(2)]
    public CachePolicy? Cache { get; init; }

    /// <summary>How the requests of a sequence share state; null disables sequences.</summary>
    [Id(3)]
    public SequencePolicy? Sequences { get; init; }

    /// <summary>How live requests are monitored; null disables monitoring.</summary>
    [Id(4)]
    public WatchPolicy? Watch { get; init; }

    /// <summary>The usage limits across all callers of the model; null means unlimited.</summary>
    [Id(5)]
    public LimitPolicy? Limits { get; init; }
}
