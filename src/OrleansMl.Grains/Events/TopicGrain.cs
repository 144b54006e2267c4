using Orleans.Concurrency;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Services.Flows;

namespace OrleansMl.Grains.Events;

/// <summary>Stateless entry point that publishes events for Orleans clients and subscribes flows to a topic.</summary>
[GrainType("topic")]
[StatelessWorker]
internal sealed class TopicGrain(IEventPublisher publisher, IConsumerGroups groups)
    : Grain,
        ITopicGrain
{
    public Task<IReadOnlyList<EventReceipt>> PublishAsync(
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    ) => publisher.PublishAsync(this.GetPrimaryKeyString(), events, cancellationToken);

    public Task FollowAsync(string flow, CancellationToken cancellationToken) =>
        groups.PutAsync(
            Group(flow),
            new GroupDocument(GroupKind.Flow, new ConsumerGroupSpec { Start = "latest" }),
            cancellationToken
        );

    public Task ForgetAsync(string flow, CancellationToken cancellationToken) =>
        groups.DeleteAsync(Group(flow), cancellationToken);

    private GroupId Group(string flow) =>
        new(this.GetPrimaryKeyString(), FlowEventHandler.GroupOf(flow));
}
