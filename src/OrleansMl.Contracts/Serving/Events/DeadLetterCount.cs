namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The number of dead letters (failed events) that were discarded or queued for retry.</summary>
public sealed record DeadLetterCount
{
    /// <summary>The number of dead letters.</summary>
    public required long Letters { get; init; }
}
