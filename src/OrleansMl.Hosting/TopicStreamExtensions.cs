using OrleansMl.Client.Typed;
using OrleansMl.Hosting.Events;

namespace Orleans.Streams;

/// <summary>Feeds OrleansMl's topics from Orleans streams.</summary>
public static class TopicStreamExtensions
{
    /// <summary>
    /// Returns an observer that publishes each item to a topic. Pass it to <c>SubscribeAsync</c> or <c>ResumeAsync</c>. An item is
    /// acknowledged once it is durable. While the topic is unavailable, the stream waits, for as long as its provider keeps the items:
    /// by default 30 minutes for memory streams. The metric <c>oml.stream.lost</c> counts losses, including items that the topic rejects as invalid.
    /// </summary>
    /// <param name="topic">The topic, which must exist.</param>
    /// <param name="id">Returns an item's unique ID, by which the topic discards repeated deliveries.</param>
    public static IAsyncObserver<TRow> AsObserver<TRow>(
        this ITopic<TRow> topic,
        Func<TRow, string> id
    )
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(id);
        return new TopicObserver<TRow>(topic, id);
    }
}
