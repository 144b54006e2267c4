using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <summary>Publishes events from inside the cluster. Thread-safe.</summary>
public interface IEventPublisher
{
    /// <summary>Creates the topic if it does not exist. An existing topic is unchanged.</summary>
    /// <exception cref="Contracts.InvalidInputException">The name or the specification is wrong.</exception>
    Task EnsureTopicAsync(string topic, TopicSpec spec, CancellationToken cancellationToken);

    /// <summary>Appends events atomically and durably. Skips events whose IDs the topic already has.</summary>
    /// <returns>One receipt per event, in order.</returns>
    /// <exception cref="Contracts.InvalidInputException">An event breaks a limit; the message names its index.</exception>
    /// <exception cref="Contracts.NotFoundException">No such topic.</exception>
    /// <exception cref="Contracts.OverloadedException">Consumers are too far behind; publish the same events again later.</exception>
    /// <exception cref="Contracts.UnavailableException">The database is unavailable and the outcome is unknown. Publish the same events again.</exception>
    Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    );
}
