namespace OrleansMl.Contracts.Serving.Events;

/// <summary>Dead letters of a group, oldest first.</summary>
public sealed record DeadLetterPage
{
    /// <summary>The dead letters.</summary>
    public required IReadOnlyList<DeadLetter> Letters { get; init; }
}
