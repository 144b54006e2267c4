namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The receipt that a publisher gets once an event is durable.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.EventReceipt")]
public sealed record EventReceipt
{
    /// <summary>The event's id.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The event's partition, from 0.</summary>
    [Id(1)]
    public required int Partition { get; init; }

    /// <summary>The event's position in the partition, from 0 and without gaps.</summary>
    [Id(2)]
    public required long Position { get; init; }

    /// <summary>Whether the event is a duplicate. If so, the partition and position are those of the original.</summary>
    [Id(3)]
    public bool Duplicate { get; init; }
}
