using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <summary>Topics and their events. Thread-safe.</summary>
public interface IEventLog : IEventPublisher
{
    /// <summary>Creates a topic or replaces its settings.</summary>
    /// <exception cref="Contracts.InvalidInputException">The name or the specification is wrong.</exception>
    /// <exception cref="Contracts.ConflictException">The topic exists with a different partition count.</exception>
    Task<TopicSnapshot> PutTopicAsync(
        string topic,
        TopicSpec spec,
        CancellationToken cancellationToken
    );

    /// <exception cref="Contracts.NotFoundException">No such topic.</exception>
    Task<TopicSnapshot> GetTopicAsync(string topic, CancellationToken cancellationToken);

    /// <summary>Lists all topics, ordered by name.</summary>
    Task<IReadOnlyList<TopicSnapshot>> ListTopicsAsync(CancellationToken cancellationToken);

    /// <summary>Reads events from a position, in order within each partition. Skips positions that are no longer retained.</summary>
    /// <param name="from">The next position of each partition.</param>
    /// <returns>The events and the position to continue from.</returns>
    /// <exception cref="Contracts.NotFoundException">No such topic.</exception>
    Task<(IReadOnlyList<LoggedEvent> Events, TopicPosition Next)> ReadAsync(
        string topic,
        TopicPosition from,
        int max,
        CancellationToken cancellationToken
    );

    /// <summary>Like <see cref="ReadAsync"/>, but returns the earliest events of all partitions together, in the order of their publication.</summary>
    Task<(IReadOnlyList<LoggedEvent> Events, TopicPosition Next)> ReadInOrderAsync(
        string topic,
        TopicPosition from,
        int max,
        CancellationToken cancellationToken
    );

    /// <summary>Resolves <c>earliest</c>, <c>latest</c>, a timestamp or explicit positions against the topic's current state.</summary>
    /// <exception cref="Contracts.InvalidInputException">The text matches none of these forms.</exception>
    /// <exception cref="Contracts.NotFoundException">No such topic.</exception>
    Task<TopicPosition> ResolveAsync(
        string topic,
        string position,
        CancellationToken cancellationToken
    );

    /// <summary>Like <see cref="ResolveAsync"/>, but the position has a <see cref="TopicPosition.Watermark"/>, which <see cref="ReadAsync"/> advances.</summary>
    Task<TopicPosition> ResolveCursorAsync(
        string topic,
        string position,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the event with an ID, or null if the topic does not store it.</summary>
    Task<LoggedEvent?> FindAsync(string topic, string id, CancellationToken cancellationToken);

    /// <summary>Removes events that exceed the age or size limit and that all groups have consumed, and IDs past their deduplication window.</summary>
    /// <returns>Events removed.</returns>
    Task<long> TrimAsync(CancellationToken cancellationToken);
}
