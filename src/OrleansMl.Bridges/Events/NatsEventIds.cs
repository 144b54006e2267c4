using System.Globalization;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>
/// Translates ids between topics and JetStream. An event id is unique only within its topic, but JetStream deduplicates per stream and
/// a receiving topic deduplicates over all its sources, so both need the id to be qualified.
/// </summary>
internal static class NatsEventIds
{
    /// <summary>Returns an event's <c>Nats-Msg-Id</c>. It is the same in every retry, and differs if a recreated topic reuses the event id.</summary>
    public static string MessageId(NatsRoute route, LoggedEvent logged) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{route.Topic}:{route.Name}:{logged.PublishedAt.ToUnixTimeMilliseconds()}:{Uri.EscapeDataString(logged.Message.Id)}"
        );
}
