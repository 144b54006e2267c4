namespace OrleansMl.Contracts.Serving.Events;

/// <summary>One page of a consumer group's dead letters, oldest first.</summary>
public sealed record DeadLetterPage
{
    /// <summary>The dead letters.</summary>
    public required IReadOnlyList<DeadLetter> Letters { get; init; }
}
