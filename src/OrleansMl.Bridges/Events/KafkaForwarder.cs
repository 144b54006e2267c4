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

    // A compacted topic rejects every request with a keyless event. An event with a key in it could be overtaken by the key's next one.
    private readonly KafkaProducer _keyed = new(link, batches: true);
    private readonly KafkaProducer _keyless = new(link, batches: true);

    // The rejection of a single event makes it a dead letter, so it must not share a request with those of other partitions.
    private readonly KafkaProducer _unbatched = new(link, batches: false);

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

        // Unless this batch follows this process's last one, a failed attempt may have sent some of it.
        var sent =
            _progress.TryRemove(partition, out var last) && Follows(last, events[0])
                ? last.Sent
                : await FindSentAsync(route, events[0], cancellationToken);

        List<(string MessageId, Task Task)> deliveries = [];
        foreach (var logged in events)
        {
            var messageId = KafkaMessages.MessageId(route, logged);
            if (sent.Contains(messageId))
                continue;

            var producer =
                events.Count == 1 ? _unbatched
                : logged.Message.Key is null ? _keyless
                : _keyed;
            deliveries.Add((messageId, producer.PublishAsync(route, logged, cancellationToken)));

            // Later events must not overtake one that could not be queued.
            if (deliveries[^1].Task.IsFaulted)
                break;
        }

        var all = Task.WhenAll(deliveries.Select(delivery => delivery.Task));
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // An outage takes precedence over a rejection, because it leaves open which events have arrived.
        foreach (
            var (messageId, task) in deliveries.Where(each =>
                each.Task.Exception?.InnerException is not InvalidInputException
            )
        )
        {
            await task;
            sent.Add(messageId);
        }

        // After a rejection, the consumer repeats the batch one event at a time, and skips the one that is rejected alone.
        var isRepeated = all.IsFaulted && events.Count > 1;
        if (!isRepeated)
            sent.ExceptWith(events.Select(logged => KafkaMessages.MessageId(route, logged)));
        var next = isRepeated ? events[0].Position : events[^1].Position + 1;
        _progress[partition] = new Progress(next, sent, time.GetTimestamp());

        await all;
        return [];
    }

    public void Dispose()
    {
        _keyed.Dispose();
        _keyless.Dispose();
        _unbatched.Dispose();
    }

    private async Task<HashSet<string>> FindSentAsync(
        KafkaRoute route,
        LoggedEvent first,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await sentEvents.FindAsync(route, first, cancellationToken);
        }
        catch (Exception error) when (error is KafkaException or ObjectDisposedException)
        {
            throw new UnavailableException(
                $"Kafka topic '{route.KafkaTopic}' could not be searched for published events: {error.Message}",
                error
            );
        }
    }

    // If an event waited while this process was idle, another silo may have held the lease and sent it without committing.
    private bool Follows(Progress last, LoggedEvent first) =>
        last.Next == first.Position
        && (
            time.GetElapsedTime(last.Timestamp) < MinLeaseRoundTrip
            || time.GetUtcNow() - first.PublishedAt < MinLeaseRoundTrip
        );

    /// <summary>The next position of a partition, and the IDs found in Kafka, which may extend beyond the batch that they were searched for.</summary>
    private sealed record Progress(long Next, HashSet<string> Sent, long Timestamp);
}
