using System.Globalization;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Translates ids between topics and JetStream. An event id is unique only within its topic, but JetStream deduplicates per stream and
/// a receiving topic deduplicates over all its sources, so both need the id to be qualified.
/// </summary>
internal static class NatsEventIds
{
    private const string ForeignPrefix = "oml:";

    /// <summary>Returns an event's <c>Nats-Msg-Id</c>. It is the same in every retry, and differs if a recreated topic reuses the event id.</summary>
    public static string MessageId(NatsRoute route, LoggedEvent logged) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{route.Topic}:{route.Name}:{logged.PublishedAt.ToUnixTimeMilliseconds()}:{UnqualifiedMessageId(logged)}"
        );

    /// <summary>Returns the <c>Nats-Msg-Id</c> that release 0.2.0 sends.</summary>
    public static string UnqualifiedMessageId(LoggedEvent logged) =>
        Uri.EscapeDataString(logged.Message.Id);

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
}
