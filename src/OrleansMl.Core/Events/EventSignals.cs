using System.Collections.Concurrent;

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

    /// <summary>Completes on the topic's next signal.</summary>
    public Task NextAsync(string topic) => _waiting.GetOrAdd(topic, static _ => Create()).Task;

    public void Raise(string topic)
    {
        if (_waiting.TryRemove(topic, out var waiting))
            waiting.TrySetResult();
    }

    /// <summary>Signals every topic, for use when signals may have been lost.</summary>
    public void RaiseAll()
    {
        foreach (var topic in _waiting.Keys)
            Raise(topic);
    }

    private static TaskCompletionSource Create() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
