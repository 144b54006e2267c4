namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A selection of a group's dead letters.</summary>
public sealed record DeadLetterSelection
{
    /// <summary>The dead letter IDs, at most 1,000; empty selects all dead letters of the group.</summary>
    public IReadOnlyList<string> Ids { get; init; } = [];
}
