namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A request to publish events atomically.</summary>
public sealed record PublishRequest
{
    /// <summary>The events to publish, 1 to 1,000.</summary>
    public required IReadOnlyList<EventRequest> Events { get; init; }
}
