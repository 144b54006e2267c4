using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>The receipt that a publisher gets once an event is stored durably.</summary>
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

    /// <summary>The event's position in its partition. Positions are consecutive integers that start at 0.</summary>
    [Id(2)]
    public required long Position { get; init; }

    /// <summary>
    /// Whether the topic already had an event with the same ID. The receipt for a duplicate gives the partition and position of the
    /// original event.
    /// </summary>
    [Id(3)]
    public bool Duplicate { get; init; }

    /// <summary>Whether the event was discarded because it contains an erased value. Its partition and position are then -1.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Suppressed { get; init; }
}
