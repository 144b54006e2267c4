namespace OrleansMl.Contracts.Serving.Events;

/// <summary>One page of a topic's events, starting at the requested position.</summary>
public sealed record EventPage
{
    /// <summary>The events, in order within each partition.</summary>
    public required IReadOnlyList<EventRecord> Events { get; init; }

    /// <summary>
    /// The value to pass as <c>from</c> to read the next page. It lists one position per partition, separated by commas.
    /// </summary>
    public required string Next { get; init; }
}
