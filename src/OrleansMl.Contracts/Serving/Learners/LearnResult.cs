using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Contracts.Serving.Learners;

/// <summary>The result of learning one event.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LearnResult")]
public sealed record LearnResult
{
    /// <summary>Where the event is stored, and whether it was a duplicate or was discarded because of an erasure.</summary>
    [Id(0)]
    public required EventReceipt Receipt { get; init; }

    /// <summary>The number of events that the key has learned from.</summary>
    [Id(1)]
    public long Events { get; init; }

    /// <summary>The event's evaluation; null if it is not among the key's most recent events.</summary>
    [Id(2)]
    public KeyEvent? Event { get; init; }
}
