namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The number of dead letters (failed events) that were retried or discarded.</summary>
public sealed record DeadLetterCount
{
    /// <summary>The number of dead letters.</summary>
    public required long Letters { get; init; }
}
