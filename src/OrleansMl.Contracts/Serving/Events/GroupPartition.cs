namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The state of a group in one partition.</summary>
public sealed record GroupPartition
{
    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The next position to consume; all earlier events are processed.</summary>
    public required long Position { get; init; }

    /// <summary>The number of unconsumed events.</summary>
    public required long Lag { get; init; }

    /// <summary>The consumer that owns the partition; null if it is unassigned.</summary>
    public string? Owner { get; init; }

    /// <summary>The fencing token, incremented for each new owner. Commits from earlier owners are rejected.</summary>
    public required long Fence { get; init; }

    /// <summary>The number of failed attempts for the event at the current position.</summary>
    public int Tries { get; init; }

    /// <summary>The error of the last attempt; null if none failed.</summary>
    public string? LastError { get; init; }
}
