using System.Text;
using System.Text.Unicode;
using Confluent.Kafka;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using static System.FormattableString;

namespace OrleansMl.Bridges.Events;

/// <summary>Converts between events and Kafka messages.</summary>
internal static class KafkaMessages
{
    public const string MessageIdHeader = "Oml-Message-Id";

    public static string MessageIdPrefix(KafkaRoute route, int partition) =>
        Invariant($"{route.Topic}:{route.Name}:{partition}:");

    /// <summary>Returns an ID that is the same in every retry, and differs if a recreated topic reuses the position.</summary>
    public static string MessageId(KafkaRoute route, LoggedEvent logged) =>
        Invariant(
            $"{MessageIdPrefix(route, logged.Partition)}{logged.Position}:{logged.PublishedAt.ToUnixTimeMilliseconds()}"
        );

    public static Message<byte[]?, byte[]?> FromEvent(KafkaRoute route, LoggedEvent logged)
    {
        var message = logged.Message;
        var headers = new Headers
        {
            { MessageIdHeader, Encoding.UTF8.GetBytes(MessageId(route, logged)) },
            { BridgedEvents.EventIdHeader, Encoding.UTF8.GetBytes(message.Id) },
            { BridgedEvents.TopicHeader, Encoding.UTF8.GetBytes(route.Topic) },
        };
        if (message.Type.Length > 0)
            headers.Add(BridgedEvents.TypeHeader, Encoding.UTF8.GetBytes(message.Type));

        return new()
        {
            Key = message.Key is null ? null : Encoding.UTF8.GetBytes(message.Key),
            Value = message.Data.ToArray(),
            Headers = headers,
        };
    }

    public static LoggedEvent ToEvent(
        KafkaRoute route,
        GroupId source,
        ConsumeResult<byte[]?, byte[]?> record,
        DateTimeOffset now
    )
    {
        var message = record.Message;
        var id = (
            Header(message, BridgedEvents.EventIdHeader),
            Header(message, BridgedEvents.TopicHeader)
        ) switch
        {
            ({ } forwarded, { } origin) => BridgedEvents.EventId(forwarded, origin, route.Topic),
            ({ } given, null) => given,
            _ => Invariant($"{source.Topic}:{record.Offset.Value}"),
        };

        var data = message.Value ?? [];
        var converted = new EventMessage
        {
            Id = BridgedEvents.Fit(id),
            // Messages without a key keep the order of their partition.
            Key = BridgedEvents.Fit(
                Text(message.Key) ?? Invariant($"{record.Topic}:{record.Partition.Value}")
            ),
            Type = BridgedEvents.Fit(Header(message, BridgedEvents.TypeHeader) ?? record.Topic),
            Data = data,
            IsJson = BridgedEvents.IsJson(data),
        };
        return new LoggedEvent(0, record.Offset.Value, now, converted);
    }

    public static string? Header(MessageMetadata message, string name) =>
        message.Headers is { } headers && headers.TryGetLastBytes(name, out var value)
            ? Text(value)
            : null;

    private static string? Text(byte[]? bytes)
    {
        if (bytes is null or [])
            return null;
        return Utf8.IsValid(bytes) && !bytes.Contains((byte)0)
            ? Encoding.UTF8.GetString(bytes)
            : $"0x{Convert.ToHexStringLower(bytes)}";
    }
}
