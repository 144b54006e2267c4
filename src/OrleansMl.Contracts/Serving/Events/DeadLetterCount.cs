namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The number of dead letters that a command affected.</summary>
public sealed record DeadLetterCount
{
    /// <summary>The number of dead letters.</summary>
    public required long Letters { get; init; }
}
