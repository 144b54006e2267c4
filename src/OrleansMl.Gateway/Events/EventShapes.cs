using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Serving;

namespace OrleansMl.Gateway.Events;

/// <summary>Converts events to and from their HTTP representation.</summary>
internal static class EventShapes
{
    // IDs in the order of time are appended to their index, instead of rewriting pages all over it.
    public static string NewId() => Guid.CreateVersion7().ToString("N");

    public static EventMessage Message(EventRequest request, int index)
    {
        if (request is null)
            throw RequestException.Invalid($"events[{index}]: expected an object, got null.");
        if (request.Data is not null && request.DataBase64 is not null)
            throw RequestException.Invalid(
                $"events[{index}]: expected either 'data' or 'dataBase64', got both."
            );
        return new EventMessage
        {
            Id = request.Id ?? NewId(),
            Key = request.Key,
            Type = request.Type ?? "",
            IsJson = request.DataBase64 is null,
            Data = request.DataBase64
                ?? (
                    request.Data is { } data
                        ? JsonSerializer.SerializeToUtf8Bytes(data)
                        : throw RequestException.Invalid(
                            $"events[{index}]: data is missing; expected a JSON value in 'data', or Base64-encoded bytes in 'dataBase64'."
                        )
                ),
        };
    }

    public static EventRecord Record(LoggedEvent e) =>
        new()
        {
            Id = e.Message.Id,
            Key = e.Message.Key,
            Type = e.Message.Type,
            Partition = e.Partition,
            Position = e.Position,
            PublishedAt = e.PublishedAt,
            Data = e.Message.IsJson ? JsonElement.Parse(e.Message.Data.Span) : null,
            DataBase64 = e.Message.IsJson ? null : e.Message.Data.ToArray(),
        };

    public static DeadLetter Letter(DeadEvent dead) =>
        new()
        {
            Id = new EventPosition(dead.Event.Partition, dead.Event.Position).ToString(),
            Event = Record(dead.Event),
            Tries = dead.Tries,
            Error = dead.Error,
            DeadAt = dead.DeadAt,
            Retrying = dead.Retrying,
        };
}
