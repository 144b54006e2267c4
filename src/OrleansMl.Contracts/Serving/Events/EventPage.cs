namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A page of events, starting at a position.</summary>
public sealed record EventPage
{
    /// <summary>The events, in order within each partition.</summary>
    public required IReadOnlyList<EventRecord> Events { get; init; }

    /// <summary>The <c>from</c> value for the next page: the next position in each partition, comma-separated.</summary>
    public required string Next { get; init; }
}
