namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A partition's events for a consumer.</summary>
public sealed record FetchedPartition
{
    /// <summary>The partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The fencing token to send with an acknowledgement.</summary>
    public required long Fence { get; init; }

    /// <summary>The events, in order.</summary>
    public required IReadOnlyList<EventRecord> Events { get; init; }

    /// <summary>The dead letters to retry.</summary>
    public IReadOnlyList<EventRecord> Retried { get; init; } = [];
}
