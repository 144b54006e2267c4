using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Testing;

/// <summary>A topic that keeps its events in memory. Like a real one, it discards an event whose ID it has. Thread-safe.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
public sealed class FakeTopic<TRow> : ITopic<TRow>
{
    private readonly Lock _lock = new();
    private readonly List<TRow> _events = [];
    private readonly HashSet<string> _ids = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public string Name { get; init; } = "fake";

    /// <summary>The published events, in order.</summary>
    public IReadOnlyList<TRow> Events
    {
        get
        {
            lock (_lock)
                return [.. _events];
        }
    }

    /// <inheritdoc/>
    public Task CreateAsync(
        TopicSpec? settings = null,
        CancellationToken cancellationToken = default
    ) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task PublishAsync(
        TRow row,
        string? id = null,
        string? key = null,
        CancellationToken cancellationToken = default
    )
    {
        lock (_lock)
        {
            if (id is null || _ids.Add(id))
                _events.Add(row);
        }
        return Task.CompletedTask;
    }
}
