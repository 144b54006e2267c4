namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A request to move a group to another position.</summary>
public sealed record SeekRequest
{
    /// <summary><c>earliest</c>, <c>latest</c>, a time (ISO 8601) or the next position in each partition, comma-separated.</summary>
    public required string Position { get; init; }

    /// <summary>For a subscription, whether events that were already scored are scored again and produce new output events. If false, replayed events produce no new output events.</summary>
    public bool Recompute { get; init; }
}
