using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using static System.FormattableString;

namespace OrleansMl.Storage.Events;

/// <summary>The end of a topic while a transaction has locked it. Places each request as if the earlier ones had been committed.</summary>
internal sealed class AppendTail(string topic, TopicSpec spec, int eventCount)
{
    /// <summary>The next position of each locked partition.</summary>
    public Dictionary<int, long> Next { get; } = [];

    /// <summary>The IDs that were looked up and found, or placed.</summary>
    public Dictionary<string, EventPosition> Known { get; } = new(eventCount);

    /// <summary>The consumer group that lags most; null if the topic has none.</summary>
    public (string Group, long Lag)? Slowest { get; set; }

    /// <summary>The events to insert.</summary>
    public List<LoggedEvent> Appended { get; } = new(eventCount);

    public bool MayFillUp => Slowest?.Lag + eventCount > spec.MaxBacklog;

    public void Place(AppendRequest request, DateTimeOffset now)
    {
        var lag = Slowest?.Lag + Appended.Count;
        if (lag >= spec.MaxBacklog && !request.Events.All(message => Known.ContainsKey(message.Id)))
        {
            request.Rejection = new OverloadedException(
                Invariant(
                    $"Group '{Slowest?.Group}' of topic '{topic}' is {lag} events behind, and the backlog limit is {spec.MaxBacklog}. Publish the same events again after the group has caught up, or delete the group."
                )
            );
            return;
        }

        var first = Appended.Count;
        request.Receipts = new EventReceipt[request.Events.Count];
        for (var i = 0; i < request.Receipts.Length; i++)
            request.Receipts[i] = Place(request.Events[i], request.Partitions[i], now);
        request.Appended = Appended[first..];
    }

    private EventReceipt Place(EventMessage message, int partition, DateTimeOffset now)
    {
        var isDuplicate = Known.TryGetValue(message.Id, out var place);
        if (!isDuplicate)
        {
            place = new EventPosition(partition, Next[partition]++);
            Known.Add(message.Id, place);

            // Feature views order events by publication time, so a transaction's events must not share one. Storing an event takes
            // longer than a microsecond, so these times have passed when the transaction is committed.
            var published = now.AddTicks(Appended.Count * TimeSpan.TicksPerMicrosecond);
            Appended.Add(new LoggedEvent(partition, place.Position, published, message));
        }
        return new EventReceipt
        {
            Id = message.Id,
            Partition = place.Partition,
            Position = place.Position,
            Duplicate = isDuplicate,
        };
    }
}
