using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Versions;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Learners.Lifecycle;

/// <summary>Lists the models that learners correct.</summary>
internal sealed class LearnerUsages(IConsumerGroups groups, LearnerVersions learners) : UsageSource
{
    public override UsageOrder Order => UsageOrder.Consumers;

    public override async IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan)
    {
        foreach (var group in await groups.ListAsync(topic: null, scan.Token))
        {
            if (group.Learner is { Model: not null } learner)
                yield return new(
                    new(
                        $"learner '{group.Group}' of topic '{group.Topic}'",
                        new(DeletionKinds.Topic, group.Topic)
                    ),
                    ResourceKind.Model,
                    $"{learner.Model}@{learner.Version}"
                )
                {
                    Definition = group,
                };
        }
    }

    public override async Task<List<int>> ListHeldAsync(
        ResourceUsage usage,
        CancellationToken cancellationToken
    )
    {
        if (usage.Definition is not ConsumerGroupSnapshot { Learner: not null } learner)
            return [];

        return
        [
            .. from needed in await learners.ListNeededAsync(learner, cancellationToken)
            where needed.Name == usage.Name
            select needed.Version,
        ];
    }
}
