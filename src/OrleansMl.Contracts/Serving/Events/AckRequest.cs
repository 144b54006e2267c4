namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A consumer's acknowledgement that events were processed.</summary>
public sealed record AckRequest
{
    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The fencing token of the fetched partition.</summary>
    public required long Fence { get; init; }

    /// <summary>All events before this position are processed; null leaves the position unchanged.</summary>
    public long? Next { get; init; }

    /// <summary>The positions of retried dead letters that are now processed.</summary>
    public IReadOnlyList<long> Retried { get; init; } = [];
}
