using System.Text.Json.Serialization;
using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The serving settings for all versions of a model. Each section of the policy controls one feature, such as batching or caching. An
/// omitted section uses its defaults. The policy is always replaced as a whole, never modified in place.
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

    /// <summary>The settings that decide which model versions serve requests.</summary>
    [Id(1)]
    public TrafficPolicy? Traffic { get; init; }

    /// <summary>The settings for caching responses, or null to disable caching.</summary>
    [Id(2)]
    public CachePolicy? Cache { get; init; }

    /// <summary>The settings for passing state between the requests of a sequence, or null to disable sequences.</summary>
    [Id(3)]
    public SequencePolicy? Sequences { get; init; }

    /// <summary>The settings for monitoring live requests, or null to disable monitoring.</summary>
    [Id(4)]
    public WatchPolicy? Watch { get; init; }

    /// <summary>The usage limits across all callers of the model, or null for no limits.</summary>
    [Id(5)]
    public LimitPolicy? Limits { get; init; }

    /// <summary>The device that serves the model, or null for the CPU. A version falls back to the CPU while no such device can run it.</summary>
    [Id(6)]
    public ServingDevice? Device { get; init; }

    /// <summary>The settings of continuous training. A policy that omits them keeps the current ones.</summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RetrainingPolicy? Retraining { get; init; }

    /// <summary>
    /// Up to 10,000 items that a recommender never returns, with integer IDs written as strings. A policy that omits them keeps the
    /// current ones, and an empty list restores all.
    /// </summary>
    [Id(8)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Withdrawn { get; init; }
}
