using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Core.Events;

/// <summary>Processes events for one kind of consumer group. The same events are redelivered after a failure or silo crash. Thread-safe.</summary>
public interface IEventHandler
{
    /// <summary>Whether this silo consumes for the group.</summary>
    bool Handles(ConsumerGroupSnapshot group);

    /// <summary>Returns the maximum number of events per call.</summary>
    int BatchSize(ConsumerGroupSnapshot group);

    /// <summary>Processes a batch, all or nothing.</summary>
    /// <returns>The ordered events for the group's output topic, committed together with the position.</returns>
    /// <exception cref="Contracts.InvalidInputException">An event can never be processed. A batch is then redelivered one event at a time.</exception>
    ValueTask<IReadOnlyList<EventMessage>> HandleAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    );
}
