using System.Data.Common;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Events;

/// <summary>Merges a topic's partitions by the time of publication. Each partition keeps its own order, even if a clock was set back.</summary>
internal static class OrderedEvents
{
    /// <param name="ranges">The first unread position and the end of each partition.</param>
    public static async Task<(IReadOnlyList<LoggedEvent> Events, TopicPosition Next)> ReadAsync(
        DbConnection connection,
        string topic,
        (long From, long End)[] ranges,
        int max,
        CancellationToken token
    )
    {
        var next = Array.ConvertAll(ranges, range => range.From);
        var order = await ChooseAsync(connection, topic, ranges, next, max, token);
        Dictionary<int, Queue<LoggedEvent>> pages = [];
        foreach (var (partition, count) in order.CountBy(partition => partition))
            pages[partition] = new(
                await new PartitionEvents(connection, topic, partition).ReadAsync(
                    next[partition],
                    ranges[partition].End,
                    count,
                    token
                )
            );

        // A page ends early at its limit on bytes, and later events of other partitions must then wait too.
        List<LoggedEvent> events = [];
        foreach (var partition in order.TakeWhile(partition => pages[partition].Count > 0))
        {
            events.Add(pages[partition].Dequeue());
            next[partition] = events[^1].Position + 1;
        }

        return (events, new TopicPosition(next));
    }

    /// <summary>Returns the partition of each of the next events, without reading their payloads.</summary>
    private static async Task<List<int>> ChooseAsync(
        DbConnection connection,
        string topic,
        (long From, long End)[] ranges,
        long[] next,
        int max,
        CancellationToken token
    )
    {
        PriorityQueue<
            (int Partition, Queue<EventHead> Later),
            (long Ticks, long Position, int Partition)
        > heads = new();
        foreach (
            var (partition, (from, end)) in ranges
                .Index()
                .Where(range => range.Item.From < range.Item.End)
        )
        {
            var times = await new PartitionEvents(connection, topic, partition).ReadHeadsAsync(
                from,
                end,
                max,
                token
            );

            // The last events were erased.
            if (times.Count == 0)
                next[partition] = end;
            Advance(partition, new(times));
        }

        List<int> order = [];
        while (order.Count < max && heads.TryDequeue(out var head, out _))
        {
            order.Add(head.Partition);
            Advance(head.Partition, head.Later);
        }

        return order;

        void Advance(int partition, Queue<EventHead> times)
        {
            if (times.TryDequeue(out var first))
                heads.Enqueue((partition, times), (first.Ticks, first.Position, partition));
        }
    }
}
