using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The storage settings of a topic.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TopicSpec")]
public sealed record TopicSpec
{
    /// <summary>The default settings.</summary>
    public static TopicSpec Default { get; } = new();

    /// <summary>
    /// The number of partitions, 1 to 64. Each partition keeps its events in order. Within a consumer group, only one consumer at a time
    /// reads a partition. The number of partitions cannot be changed later, because events with the same key must always go to the same
    /// partition. Default 4.
    /// </summary>
    [Id(0)]
    [Range(1, 64)]
    public int Partitions { get; init; } = 4;

    /// <summary>The maximum payload size in bytes, 1 to 1,048,576. Upload larger data to the artifact store, and send the artifact's ID in the event. Default 262,144.</summary>
    [Id(1)]
    [Range(1, 1 << 20)]
    public int MaxEventBytes { get; init; } = 256 * 1024;

    /// <summary>
    /// The maximum number of unconsumed events per consumer group, 1 to 1,000,000,000. While any consumer group is at this limit, the
    /// topic rejects new events, and publishers must retry later. Default 1,000,000.
    /// </summary>
    [Id(2)]
    [Range(1, 1_000_000_000)]
    public long MaxBacklog { get; init; } = 1_000_000;

    /// <summary>The retention period in hours, above 0 and at most 87,600. Events that a group has not consumed are retained regardless of age. Default 168.</summary>
    [Id(3)]
    [Range(0, 87_600, Above = true)]
    public double RetentionHours { get; init; } = 168;

    /// <summary>
    /// The maximum total size of the retained payloads and event IDs (200 bytes each), in bytes, at least 1,048,576. Events that a consumer
    /// group has not yet consumed are retained even if the topic exceeds its size limit. Default 1 GiB.
    /// </summary>
    [Id(4)]
    [Range(1 << 20, 1L << 50)]
    public long RetentionBytes { get; init; } = 1L << 30;

    /// <summary>
    /// The number of hours for which an event's ID is kept for deduplication, or 0 to keep IDs forever. Unless it is 0, the oldest IDs of
    /// removed events are forgotten earlier if those exceed half of <see cref="RetentionBytes"/>. Default 168.
    /// </summary>
    [Id(5)]
    [Range(0, 87_600)]
    public double DedupeHours { get; init; } = 168;
}
