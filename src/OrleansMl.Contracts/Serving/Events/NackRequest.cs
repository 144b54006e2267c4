namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A consumer's report that it could not process an event.</summary>
public sealed record NackRequest
{
    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>
    /// The fencing token that the fetch returned for the partition. The token proves that the consumer still owns the partition.
    /// </summary>
    public required long Fence { get; init; }

    /// <summary>The position of the failed event. The request also acknowledges all earlier events in the partition.</summary>
    public required long Position { get; init; }

    /// <summary>The error to store with the event, at most 2,000 characters.</summary>
    public required string Error { get; init; }
}
