namespace OrleansMl.Core.Events;

/// <summary>A reader that holds a topic's events in memory, and so need not read back those that its own silo commits. Thread-safe.</summary>
/// <param name="tryTake">Receives a commit's events before their publishers continue. If it returns false, the reader is woken instead. It must not throw.</param>
public sealed class TopicFollower(string topic, Func<IReadOnlyList<LoggedEvent>, bool> tryTake)
{
    private readonly EventSignals _signals = new();

    public string Topic => topic;

    /// <summary>Completes once the topic may have events that the reader has not taken.</summary>
    public Task NextAsync() => _signals.NextAsync(topic);

    internal void Offer(IReadOnlyList<LoggedEvent>? committed)
    {
        if (committed is null || !tryTake(committed))
            _signals.Raise(topic);
    }
}
