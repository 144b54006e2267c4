using System.Text.Json;

namespace OrleansMl.Contracts.Serving.Events;

/// <summary>An event published over HTTP, with its payload in <see cref="Data"/> or <see cref="DataBase64"/>.</summary>
public sealed record EventRequest
{
    /// <summary>
    /// The event's ID, 1 to 200 characters. If the ID is omitted, the gateway generates a new ID, so repeating the request publishes
    /// a second event.
    /// </summary>
    public string? Id { get; init; }

    /// <summary>The partition key. Events with the same key keep their order.</summary>
    public string? Key { get; init; }

    /// <summary>The event type.</summary>
    public string? Type { get; init; }

    /// <summary>A JSON payload.</summary>
    public JsonElement? Data { get; init; }

    /// <summary>A payload that is not JSON, encoded as Base64 in the request body.</summary>
    public byte[]? DataBase64 { get; init; }
}
