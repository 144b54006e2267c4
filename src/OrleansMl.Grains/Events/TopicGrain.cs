using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Grains.Membership;
using OrleansMl.Services.Flows;

namespace OrleansMl.Grains.Events;

/// <summary>Stateless entry point that publishes events for Orleans clients and subscribes flows to a topic.</summary>
/// <remarks>Reentrant, so that concurrent publishers share a commit.</remarks>
[GrainType("topic")]
[StatelessWorker]
[Reentrant]
internal sealed class TopicGrain(
    IEventPublisher publisher,
    IConsumerGroups groups,
    Lazy<SiloRelay>? relay = null
) : Grain, ITopicGrain, ITopicSettingsGrain
{
    // Only the topic's settings need the whole log; publishing and flows depend on less.
    private IEventLog Log => ServiceProvider.GetRequiredService<IEventLog>();

    public Task<IReadOnlyList<EventReceipt>> PublishAsync(
        IReadOnlyList<EventMessage> events,
        CancellationToken cancellationToken
    )
    {
        var topic = this.GetPrimaryKeyString();
        return relay?.Value.RunAsync(Publish, peer =>
            peer.PublishAsync(topic, events, cancellationToken)
        )
            ?? Publish();

        Task<IReadOnlyList<EventReceipt>> Publish() =>
            publisher.PublishAsync(topic, events, cancellationToken);
    }

    public async Task<TopicSpec?> GetAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await Log.GetTopicAsync(this.GetPrimaryKeyString(), cancellationToken)).Spec;
        }
        catch (NotFoundException)
        {
            return null;
        }
    }

    public Task PutAsync(TopicSpec spec, CancellationToken cancellationToken) =>
        Log.PutTopicAsync(
            this.GetPrimaryKeyString(),
            spec
                ?? throw new InvalidInputException(
                    "spec: expected the topic's settings, got null."
                ),
            cancellationToken
        );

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
