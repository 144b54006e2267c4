using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Core.Serving;
using OrleansMl.Services.Events;

namespace OrleansMl.Learners.Ranges;

/// <summary>The ranges of keys that this silo has leased. Thread-safe.</summary>
internal sealed class KeyRanges(RangeServices services, ILocalPredictor local) : IPartitionConsumers
{
    private readonly ConcurrentDictionary<(GroupId, int), KeyRange> _ranges = new();
    private volatile int _count = 1;

    public long BytesPerRange => services.Options.Value.KeyMemoryBytes / _count;

    public bool Handles(ConsumerGroupSnapshot group) =>
        group.Learner is not null && local.Available;

    public IPartitionConsumer Create(PartitionLease lease, ConsumerGroupSnapshot group) =>
        new KeyRange(lease, group, this, services);

    /// <summary>Returns the range that this one replaces, if that has not ended yet.</summary>
    public KeyRange? Add(KeyRange range)
    {
        var replaced = _ranges.GetValueOrDefault((range.Lease.Group, range.Lease.Partition));
        _ranges[(range.Lease.Group, range.Lease.Partition)] = range;
        _count = Math.Max(1, _ranges.Count);
        return replaced;
    }

    /// <summary>Whether the newest range of a lease's partition is paused.</summary>
    public bool IsPaused(PartitionLease lease) =>
        _ranges.GetValueOrDefault((lease.Group, lease.Partition)) is { IsPaused: true };

    public void Remove(KeyRange range)
    {
        _ranges.TryRemove(new((range.Lease.Group, range.Lease.Partition), range));
        _count = Math.Max(1, _ranges.Count);
    }

    /// <exception cref="UnavailableException">This silo does not own the partition, or not with the caller's settings yet.</exception>
    public KeyRange Get(RangeAddress address)
    {
        if (
            _ranges.TryGetValue(
                (new(address.Topic, address.Learner), address.Partition),
                out var range
            ) && range.IsCurrentFor(address)
        )
            return range;

        // This silo may not have seen the change yet.
        services.Signals.Raise(EventSignals.Groups);
        throw new UnavailableException(
            $"Partition {address.Partition} is moving to another silo or restarting."
        );
    }
}
