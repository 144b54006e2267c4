using OrleansMl.Client.Typed;

namespace Orleans.Streams;

/// <summary>Feeds OrleansMl's topics from Orleans streams.</summary>
public static class TopicStreamExtensions
{
    /// <summary>
    /// Returns an observer that publishes each item to a topic. Pass it to <c>SubscribeAsync</c> or <c>ResumeAsync</c>. An item is
    /// acknowledged only once it is durable; otherwise the stream delivers it again.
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
        return new Observer<TRow>(topic, id);
    }

    private sealed class Observer<TRow>(ITopic<TRow> topic, Func<TRow, string> id)
        : IAsyncObserver<TRow>
    {
        public Task OnNextAsync(TRow item, StreamSequenceToken? token = null) =>
            topic.PublishAsync(item, id(item));

        // Orleans has given up on an item. Failing makes it log that.
        public Task OnErrorAsync(Exception ex) => Task.FromException(ex);
    }
}
