namespace OrleansMl.Contracts.Serving.Events;

/// <summary>One page of a topic's events, starting at the requested position.</summary>
public sealed record EventPage
{
    /// <summary>The events, in order within each partition.</summary>
    public required IReadOnlyList<EventRecord> Events { get; init; }

    /// <summary>
    /// The position after this page: one number per partition, separated by commas. It is valid as <c>from</c>, but prefer
    /// the cursor.
    /// </summary>
    public required string Next { get; init; }

    /// <summary>
    /// The opaque value to pass as <c>from</c> to read the next page. Unlike a position, it skips no event if a rollback of the
    /// database issues positions again.
    /// </summary>
    public required string Cursor { get; init; }
}
