using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Tests.Events;

/// <summary>What a topic with one consumer group must contain, in memory.</summary>
internal sealed class TopicModel(TopicSpec spec)
{
    private readonly Dictionary<string, LoggedEvent> _ids = [];

    public List<LoggedEvent>[] Events { get; } =
    [.. Enumerable.Range(0, spec.Partitions).Select(_ => new List<LoggedEvent>())];

    public long[] Ends { get; } = new long[spec.Partitions];

    public long[] Offsets { get; } = new long[spec.Partitions];

    public IEnumerable<LoggedEvent> All => Events.SelectMany(partition => partition);

    /// <summary>Checks the receipts of concurrent requests: an unknown ID is new in exactly one of them, and positions have no gaps.</summary>
    /// <param name="stored">The topic's events, which have the times that the store chose.</param>
    public void Publish(
        List<(EventMessage Message, EventReceipt Receipt)> sent,
        IEnumerable<LoggedEvent> stored
    )
    {
        var times = stored.ToDictionary(
            each => (each.Partition, each.Position),
            each => each.PublishedAt
        );
        foreach (
            var (message, receipt) in sent.Where(each => !each.Receipt.Duplicate)
                .OrderBy(each => each.Receipt.Position)
        )
        {
            var partition = EventPartitions.Of(message, spec.Partitions);
            var position = Ends[partition]++;
            LoggedEvent added = new(partition, position, times[(partition, position)], message);
            Assert.True(_ids.TryAdd(message.Id, added), $"'{message.Id}' was stored twice.");
            Events[partition].Add(added);
        }

        foreach (var (message, receipt) in sent)
            Assert.Equal(
                (_ids[message.Id].Partition, _ids[message.Id].Position),
                (receipt.Partition, receipt.Position)
            );
    }

    public void Erase(IEnumerable<LoggedEvent> events)
    {
        foreach (var erased in events)
        {
            Events[erased.Partition].Remove(erased);
            _ids.Remove(erased.Message.Id);
        }
    }

    public void Trim(DateTimeOffset now)
    {
        foreach (var partition in Events)
        {
            var expired = partition.TakeWhile(each =>
                each.Position < Offsets[each.Partition]
                && (now - each.PublishedAt).TotalHours > spec.RetentionHours
            );
            partition.RemoveRange(0, expired.Count());
        }

        foreach (var removed in _ids.Values.Except(All).ToList())
        {
            if ((now - removed.PublishedAt).TotalHours > spec.DedupeHours)
                _ids.Remove(removed.Message.Id);
        }
    }
}
