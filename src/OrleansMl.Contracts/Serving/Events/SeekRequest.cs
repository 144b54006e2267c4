namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A request to move a consumer group to another position in its topic, to replay or skip events.</summary>
public sealed record SeekRequest
{
    /// <summary>
    /// The position to move to: <c>earliest</c>, <c>latest</c>, a time (ISO 8601) or a comma-separated list with one position per
    /// partition.
    /// </summary>
    public required string Position { get; init; }

    /// <summary>
    /// Whether a subscription scores replayed events again and publishes new output events for them. If <c>Recompute</c> is false,
    /// replayed events produce no new output events.
    /// </summary>
    public bool Recompute { get; init; }
}
