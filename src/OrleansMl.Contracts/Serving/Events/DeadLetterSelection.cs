namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A selection of a group's dead letters.</summary>
public sealed record DeadLetterSelection
{
    /// <summary>
    /// The IDs of the selected dead letters, at most 1,000. An empty list selects all dead letters of the consumer group.
    /// </summary>
    public IReadOnlyList<string> Ids { get; init; } = [];
}
