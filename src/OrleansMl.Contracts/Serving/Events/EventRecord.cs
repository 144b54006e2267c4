using System.Text.Json;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>A stored event.</summary>
public sealed record EventRecord
{
    /// <summary>The event's ID.</summary>
    public required string Id { get; init; }

    /// <summary>The event's partition key, or null if the event has no key.</summary>
    public string? Key { get; init; }

    /// <summary>The event's type, or an empty string if the event has no type.</summary>
    public string Type { get; init; } = "";

    /// <summary>The event's partition.</summary>
    public required int Partition { get; init; }

    /// <summary>The event's position in the partition.</summary>
    public required long Position { get; init; }

    /// <summary>When the event was appended.</summary>
    public required DateTimeOffset PublishedAt { get; init; }

    /// <summary>The payload, if it is JSON.</summary>
    public JsonElement? Data { get; init; }

    /// <summary>The payload, if it is not JSON.</summary>
    public byte[]? DataBase64 { get; init; }
}
