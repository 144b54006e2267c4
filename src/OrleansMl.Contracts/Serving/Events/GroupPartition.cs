namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The state of a group in one partition.</summary>
public sealed record GroupPartition
{
    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The position of the next event to consume. The group has processed all earlier events in the partition.</summary>
    public required long Position { get; init; }

    /// <summary>The number of unconsumed events.</summary>
    public required long Lag { get; init; }

    /// <summary>The consumer that owns the partition, or null if the partition is unassigned.</summary>
    public string? Owner { get; init; }

    /// <summary>
    /// The fencing token, which is incremented whenever the partition is assigned to a new consumer. A consumer that no longer owns
    /// the partition cannot commit a position.
    /// </summary>
    public required long Fence { get; init; }

    /// <summary>The number of failed attempts for the event at the current position.</summary>
    public int Tries { get; init; }

    /// <summary>The error message of the last failed attempt, or null if no attempt failed.</summary>
    public string? LastError { get; init; }
}
