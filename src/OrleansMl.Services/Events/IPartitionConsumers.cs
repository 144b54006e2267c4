using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Events;

/// <summary>Creates the consumers of a kind of group that keeps state between batches, which an <see cref="IEventHandler"/> cannot.</summary>
internal interface IPartitionConsumers
{
    bool Handles(ConsumerGroupSnapshot group);

    IPartitionConsumer Create(PartitionLease lease, ConsumerGroupSnapshot group);
}
