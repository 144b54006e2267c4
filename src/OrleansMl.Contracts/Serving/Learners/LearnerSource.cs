using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The events of a learner.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LearnerSource")]
public sealed record LearnerSource
{
    /// <summary>The topic, which is created if it does not exist. Default: the topic that the request names.</summary>
    [Id(0)]
    public string? Topic { get; init; }

    /// <summary>The field of an event that holds its key, such as <c>user</c>, or up to 8 fields, such as <c>[store, brand]</c>, whose keys are written <c>7|cola</c>.</summary>
    [Id(1)]
    [JsonPropertyName("per_key")]
    public required string PerKey { get; init; }

    /// <summary>Where a new learner starts: <c>earliest</c>, <c>latest</c>, a time (ISO 8601) or one position per partition.</summary>
    [Id(2)]
    public string From { get; init; } = "earliest";

    /// <summary>The number of a key's later events after which an event counts half, at least 1. Default: events do not fade.</summary>
    [Id(3)]
    [JsonPropertyName("half_life")]
    public double? HalfLife { get; init; }

    /// <summary>The maximum number of keys, divided equally among the partitions. Default 10,000,000.</summary>
    [Id(4)]
    [JsonPropertyName("max_keys")]
    public long MaxKeys { get; init; } = 10_000_000;

    /// <summary>The field that holds an event's time, as ISO 8601 or Unix seconds. Default: the time of publication.</summary>
    [Id(5)]
    public string? Time { get; init; }
}
