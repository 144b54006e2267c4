using System.Collections.Concurrent;
using Confluent.Kafka;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Bridges.Events;

/// <summary>Publishes a topic's events to Kafka. The group's position is committed once all in-sync replicas have a batch.</summary>
internal sealed class KafkaForwarder(
    KafkaLink link,
    KafkaSentEvents sentEvents,
    KafkaOptions options,
    TimeProvider time
) : IEventHandler, IDisposable
{
    private static readonly TimeSpan MinLeaseRoundTrip = TimeSpan.FromSeconds(2);

    private readonly Dictionary<GroupId, KafkaRoute> _routes = options
        .Outgoing.Select(pair => KafkaRoute.ParseOutgoing(pair.Key, pair.Value)!)
        .ToDictionary(route => new GroupId(route.Topic, route.Name));

    private readonly ConcurrentDictionary<(GroupId Group, int Partition), Progress> _progress =
        new();
    private readonly Lock _gate = new();
    private IProducer<byte[]?, byte[]?> _producer = link.CreateProducer();

    public bool Handles(ConsumerGroupSnapshot group) =>
        group.Kind == GroupKind.Bridge
        && _routes.ContainsKey(new GroupId(group.Topic, group.Group));

    public int BatchSize(ConsumerGroupSnapshot group) => options.BatchSize;

    public async ValueTask<IReadOnlyList<EventMessage>> HandleAsync(
        ConsumerGroupSnapshot group,
        IReadOnlyList<LoggedEvent> events,
        CancellationToken cancellationToken
    )
    {
        var id = new GroupId(group.Topic, group.Group);
        var route = _routes[id];
        var partition = (id, events[0].Partition);
        var producer = Volatile.Read(ref _producer);
        try
        {
            // Unless this batch follows this process's last one, a failed attempt may have sent some of it.
            var sent =
                _progress.TryRemove(partition, out var last) && Follows(last, events[0])
                    ? last.Sent
                    : await sentEvents.FindAsync(route, events[0], cancellationToken);

            List<Task> deliveries = [];
            foreach (
                var logged in events.Where(logged =>
                    !sent.Remove(KafkaMessages.MessageId(route, logged))
                )
            )
            {
                deliveries.Add(PublishAsync(producer, route, logged, cancellationToken));

                // Later events must not overtake one that could not be queued.
                if (deliveries[^1].IsFaulted)
                    break;
            }
            await Task.WhenAll(deliveries);

            _progress[partition] = new Progress(events[^1].Position + 1, sent, time.GetTimestamp());
            return [];
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            if (
                error is KafkaException
                {
                    Error: { IsFatal: true } or { Code: ErrorCode.Local_Fatal }
                }
            )
                Replace(producer);
            throw new UnavailableException(
                $"Events could not be published to Kafka topic '{route.KafkaTopic}': {error.Message}",
                error
            );
        }
    }

    public void Dispose() => _producer.Dispose();

    // If an event waited while this process was idle, another silo may have held the lease and sent it without committing.
    private bool Follows(Progress last, LoggedEvent first) =>
        last.Next == first.Position
        && (
            time.GetElapsedTime(last.Timestamp) < MinLeaseRoundTrip
            || time.GetUtcNow() - first.PublishedAt < MinLeaseRoundTrip
        );

    private static async Task PublishAsync(
        IProducer<byte[]?, byte[]?> producer,
        KafkaRoute route,
        LoggedEvent logged,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await producer.ProduceAsync(
                route.KafkaTopic,
                KafkaMessages.FromEvent(route, logged),
                cancellationToken
            );
        }
        catch (KafkaException error)
            when (error.Error.Code is ErrorCode.MsgSizeTooLarge or ErrorCode.RecordListTooLarge)
        {
            throw new InvalidInputException(
                $"Event '{logged.Message.Id}' has {logged.Message.Data.Length} bytes, which is too large for Kafka topic '{route.KafkaTopic}'. Raise the topic's max.message.bytes and {KafkaOptions.Section}:Client:message.max.bytes, then retry the event from the dead-letter queue.",
                error
            );
        }
        catch (KafkaException error) when (error.Error.Code is ErrorCode.InvalidRecord)
        {
            throw new InvalidInputException(
                $"Kafka topic '{route.KafkaTopic}' rejected event '{logged.Message.Id}': {error.Message}. A compacted topic requires a key.",
                error
            );
        }
    }

    // An idempotent producer is unusable after a fatal error.
    private void Replace(IProducer<byte[]?, byte[]?> failed)
    {
        lock (_gate)
        {
            if (_producer != failed)
                return;
            _producer = link.CreateProducer();
        }
        failed.Dispose();
    }

    /// <summary>The next position of a partition, and the IDs found in Kafka, which may extend beyond the batch that they were searched for.</summary>
    private sealed record Progress(long Next, HashSet<string> Sent, long Timestamp);
}
