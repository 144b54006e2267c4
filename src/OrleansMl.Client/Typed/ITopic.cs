using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Client.Typed;

/// <summary>A topic whose events are objects of your class. Thread-safe.</summary>
/// <typeparam name="TRow">Your class. An event has its numbers, strings, booleans, enums, dates and GUIDs.</typeparam>
public interface ITopic<in TRow>
{
    /// <summary>The topic's name.</summary>
    string Name { get; }

    /// <summary>Creates the topic unless it exists. An existing topic keeps its settings unless you pass some.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    Task CreateAsync(TopicSpec? settings = null, CancellationToken cancellationToken = default);

    /// <summary>Publishes an event, and returns once it is durable.</summary>
    /// <param name="row">The event.</param>
    /// <param name="id">An event whose ID is already in the topic is not added again. Default: a new ID.</param>
    /// <param name="key">Events with the same key keep their order.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The topic does not exist or is full, or the cluster did not respond.</exception>
    Task PublishAsync(
        TRow row,
        string? id = null,
        string? key = null,
        CancellationToken cancellationToken = default
    );
}
