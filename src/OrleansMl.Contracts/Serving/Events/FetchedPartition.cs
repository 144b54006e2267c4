namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The events that a consumer fetched from one partition.</summary>
public sealed record FetchedPartition
{
    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The fencing token to send when acknowledging the partition's events.</summary>
    public required long Fence { get; init; }

    /// <summary>The events, in order.</summary>
    public required IReadOnlyList<EventRecord> Events { get; init; }

    /// <summary>The dead letters (events that failed earlier) that the consumer should process again.</summary>
    public IReadOnlyList<EventRecord> Retried { get; init; } = [];
}
