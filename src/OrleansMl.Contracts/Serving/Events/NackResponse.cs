namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The response to a negative acknowledgement.</summary>
public sealed record NackResponse
{
    /// <summary>The number of failed attempts for the event.</summary>
    public required int Tries { get; init; }

    /// <summary>
    /// Whether the failed event has become a dead letter. If so, the consumer group continues with the next event.
    /// </summary>
    public required bool Dead { get; init; }
}
