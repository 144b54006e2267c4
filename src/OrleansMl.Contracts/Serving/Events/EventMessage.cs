namespace OrleansMl.Contracts.Serving.Events;

/// <summary>An event to publish to a topic.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.EventMessage")]
public sealed record EventMessage
{
    /// <summary>The maximum length of an ID, key or type, in characters.</summary>
    public const int MaxTextLength = 200;

    /// <summary>The ID chosen by the publisher, 1 to 200 characters. Events with the same ID in a topic are duplicates.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The partition key. Events with the same key keep their order. If the key is null, the event's ID determines the partition.</summary>
    [Id(1)]
    public string? Key { get; init; }

    /// <summary>A label that tells consumers what type of event this is. Empty if the event has no type.</summary>
    [Id(2)]
    public string Type { get; init; } = "";

    /// <summary>The event's payload, which is UTF-8 JSON if <see cref="IsJson"/> is true.</summary>
    [Id(3)]
    public required ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>Whether the payload is one JSON value.</summary>
    [Id(4)]
    public bool IsJson { get; init; } = true;
}
