using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>The conversions between messages and events that all brokers share.</summary>
internal static class BridgedEvents
{
    public const string EventIdHeader = "Oml-Id";
    public const string TopicHeader = "Oml-Topic";
    public const string TypeHeader = "Oml-Type";

    private const string ForeignPrefix = "oml:";

    /// <summary>
    /// Returns the id that a forwarded event gets in a receiving topic: its original id in the topic where it was first published, and
    /// <c>oml:TOPIC:ID</c> in all others. However often it is forwarded, an event has one id per topic, which ends every loop.
    /// </summary>
    /// <param name="id">The event's id in the topic that forwarded it.</param>
    /// <param name="from">That topic.</param>
    /// <param name="to">The receiving topic.</param>
    public static string EventId(string id, string from, string to)
    {
        if (from == to)
            return id;

        if (
            id.StartsWith(ForeignPrefix, StringComparison.Ordinal)
            && id.Split(':', 3) is [_, var origin, var original]
        )
            return origin == to ? original : id;
        return $"{ForeignPrefix}{from}:{id}";
    }

    /// <summary>Replaces an ID, key or type that is too long with its hash.</summary>
    public static string Fit(string text) =>
        text.Length <= EventMessage.MaxTextLength
            ? text
            : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public static bool IsJson(byte[] data)
    {
        try
        {
            var reader = new Utf8JsonReader(data, new JsonReaderOptions { MaxDepth = 64 });
            while (reader.Read())
                continue;
            return data.Length > 0;
        }
        catch (JsonException)
        {
            // Any other bytes.
            return false;
        }
    }
}
