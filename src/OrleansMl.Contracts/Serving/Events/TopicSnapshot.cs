namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The current state of a topic.</summary>
public sealed record TopicSnapshot
{
    /// <summary>The topic's name.</summary>
    public required string Name { get; init; }

    /// <summary>The topic's storage settings.</summary>
    public required TopicSpec Spec { get; init; }

    /// <summary>When the topic was created.</summary>
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The topic's partitions.</summary>
    public required IReadOnlyList<TopicPartition> Partitions { get; init; }

    /// <summary>The number of events that the slowest consumer group has not consumed, or 0 if the topic has no groups.</summary>
    public long Backlog { get; init; }

    /// <summary>The names of the topic's consumer groups.</summary>
    public IReadOnlyList<string> Groups { get; init; } = [];
}
