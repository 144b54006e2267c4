using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Events;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Events;

/// <summary>Lists the models that score topics' events.</summary>
internal sealed class SubscriptionUsages(IConsumerGroups groups, SubscriptionVersions subscriptions)
    : UsageSource
{
    public override UsageOrder Order => UsageOrder.Consumers;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (var group in await groups.ListAsync(topic: null, scan.Token))
        {
            if (group.Subscription is { } subscription)
                yield return new(
                    new(
                        $"subscription '{group.Group}' of topic '{group.Topic}'",
                        new(DeletionKinds.Topic, group.Topic)
                    ),
                    ResourceKind.Model,
                    $"{subscription.Model}@{subscription.Version}"
                )
                {
                    Definition = group,
                };
        }
    }

    public override async Task<List<int>> ListHeldAsync(
        ResourceUsage usage,
        CancellationToken cancellationToken
    ) =>
        usage.Definition is ConsumerGroupSnapshot { Learner: null } group
        && await subscriptions.FindCurrentAsync(group, cancellationToken) is { Stays: true } choice
            ? [choice.Used]
            : [];
}
