using System.Buffers;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Events;

/// <summary>Reads a <see cref="PublishRequest"/>. The usual body takes one pass; the serializer reads all others, and reports every error.</summary>
internal static class PublishBody
{
    // Payloads are stored as the serializer writes them. It changes none that has only these characters.
    private static readonly SearchValues<byte> Unchanged = SearchValues.Create(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789{}[]\":,.-_/@"u8
    );

    public static IReadOnlyList<EventMessage> Read(ReadOnlySpan<byte> json)
    {
        if (TryReadUsual(json) is { Count: > 0 } events)
            return events;

        var request = DocumentJson.Read<PublishRequest>(json)
            ?? throw RequestException.Invalid("The body is null: expected a JSON object.");
        if (request.Events is not { Count: > 0 and <= EventChecks.MaxBatch })
            throw RequestException.Invalid(
                $"events: expected 1 to {EventChecks.MaxBatch} events per request, got {request.Events?.Count ?? 0}."
            );
        return [.. request.Events.Select(EventShapes.Message)];
    }

    private static List<EventMessage>? TryReadUsual(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        try
        {
            if (
                Next(ref reader) != JsonTokenType.StartObject
                || Next(ref reader) != JsonTokenType.PropertyName
                || !reader.ValueTextEquals("events"u8)
                || Next(ref reader) != JsonTokenType.StartArray
            )
                return null;

            List<EventMessage> events = [];
            while (Next(ref reader) == JsonTokenType.StartObject)
            {
                if (
                    events.Count == EventChecks.MaxBatch
                    || TryReadEvent(ref reader, json) is not { } message
                )
                    return null;
                events.Add(message);
            }

            var isComplete =
                reader.TokenType == JsonTokenType.EndArray
                && Next(ref reader) == JsonTokenType.EndObject
                && !reader.Read();
            return isComplete ? events : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private static EventMessage? TryReadEvent(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        string? id = null;
        string? key = null;
        string? type = null;
        byte[]? data = null;
        while (Next(ref reader) == JsonTokenType.PropertyName)
        {
            var name = reader.ValueSpan;
            reader.Read();
            if (name.SequenceEqual("id"u8))
                id = reader.GetString();
            else if (name.SequenceEqual("key"u8))
                key = reader.GetString();
            else if (name.SequenceEqual("type"u8))
                type = reader.GetString();
            else if (name.SequenceEqual("data"u8) && reader.TokenType != JsonTokenType.Null)
                data = ReadPayload(ref reader, json);
            else
                return null;
        }
        if (data is null)
            return null;

        return new EventMessage
        {
            Id = id ?? EventShapes.NewId(),
            Key = key,
            Type = type ?? "",
            IsJson = true,
            Data = data,
        };
    }

    private static byte[] ReadPayload(ref Utf8JsonReader reader, ReadOnlySpan<byte> json)
    {
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        var payload = json[start..(int)reader.BytesConsumed];
        return payload.ContainsAnyExcept(Unchanged)
            ? JsonSerializer.SerializeToUtf8Bytes(JsonElement.Parse(payload))
            : payload.ToArray();
    }

    private static JsonTokenType Next(ref Utf8JsonReader reader) =>
        reader.Read() ? reader.TokenType : JsonTokenType.None;
}
