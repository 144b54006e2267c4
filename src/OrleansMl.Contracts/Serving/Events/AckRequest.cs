namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A consumer's acknowledgement that events were processed.</summary>
public sealed record AckRequest
{
    /// <summary>The number of the partition whose events are acknowledged.</summary>
    public required int Partition { get; init; }

    /// <summary>
    /// The fencing token that the fetch returned for the partition. The token proves that the consumer still owns the partition.
    /// </summary>
    public required long Fence { get; init; }

    /// <summary>
    /// The position of the next event to consume. All earlier events in the partition are acknowledged. Null leaves the consumer
    /// group's position unchanged.
    /// </summary>
    public long? Next { get; init; }

    /// <summary>The dead letters that the consumer has retried successfully, identified by their positions in the partition.</summary>
    public IReadOnlyList<long> Retried { get; init; } = [];
}
