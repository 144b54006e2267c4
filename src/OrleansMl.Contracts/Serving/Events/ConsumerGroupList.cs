namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The consumer groups of a topic, by name.</summary>
public sealed record ConsumerGroupList
{
    /// <summary>The groups.</summary>
    public required IReadOnlyList<ConsumerGroupSnapshot> Groups { get; init; }
}
