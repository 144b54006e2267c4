using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace OrleansMl.Core.Events;

/// <summary>
/// Notifies waiters of new events in a topic. Obtain the signal before reading, so that no event is missed in between. Signals can be lost with
/// the database connection, so waiters must also poll. Thread-safe.
/// </summary>
public sealed class EventSignals
{
    /// <summary>A pseudo-topic signaled when a group is created, changed, paused or repositioned.</summary>
    public const string Groups = "$groups";

    private readonly ConcurrentDictionary<string, TaskCompletionSource> _waiting = new();
    private ImmutableArray<TopicFollower> _followers = [];

    /// <summary>Completes on the topic's next signal.</summary>
    public Task NextAsync(string topic) => _waiting.GetOrAdd(topic, static _ => Create()).Task;

    public void Raise(string topic) => Raise(topic, committed: null);

    /// <param name="committed">The new events, if this silo has them all at hand.</param>
    public void Raise(string topic, IReadOnlyList<LoggedEvent>? committed)
    {
        if (_waiting.TryRemove(topic, out var waiting))
            waiting.TrySetResult();
        foreach (var follower in _followers)
        {
            if (follower.Topic == topic)
                follower.Offer(committed);
        }
    }

    /// <summary>Signals every topic, for use when signals may have been lost.</summary>
    public void RaiseAll()
    {
        foreach (var topic in _waiting.Keys.Union(_followers.Select(follower => follower.Topic)))
            Raise(topic);
    }

    public void Add(TopicFollower follower) =>
        ImmutableInterlocked.Update(ref _followers, all => all.Add(follower));

    public void Remove(TopicFollower follower) =>
        ImmutableInterlocked.Update(ref _followers, all => all.Remove(follower));

    private static TaskCompletionSource Create() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
