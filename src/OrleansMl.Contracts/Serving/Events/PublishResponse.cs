namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The response to a publish request, sent once the events are stored durably.</summary>
public sealed record PublishResponse
{
    /// <summary>One receipt per event, in order.</summary>
    public required IReadOnlyList<EventReceipt> Receipts { get; init; }
}
