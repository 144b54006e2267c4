using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Events;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Events;

internal sealed class TopicRule(
    IEventLog events,
    IConsumerGroups groups,
    IResourceRows rows,
    ResourceUsers users
) : DeletionRule(DeletionKinds.Topic)
{
    public override async Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan) =>
        (await ListTopicsAsync(scan)).Select(topic => new ListedResource(
            new(Kind, topic.Name),
            topic.CreatedAt
        ));

    public override async Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    )
    {
        if (
            (await ListTopicsAsync(scan)).FirstOrDefault(each => each.Name == resource.Name)
            is not { } topic
        )
            return null;

        var consumers = await ListGroupsAsync(resource, scan.Token);
        return new()
        {
            Dependents =
            [
                .. consumers.Select(group => new Dependent(
                    $"consumer group '{group.Group}' of topic '{group.Topic}'"
                )),
                .. await users.FindAsync(resource, scan),
            ],
            Notes =
                consumers.Count > 0
                    ? ["A forced deletion removes the consumer groups permanently."]
                    : [],
            RowBytes = topic.Partitions.Sum(partition => partition.Bytes),
        };
    }

    public override async Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    )
    {
        foreach (var group in await ListGroupsAsync(resource, cancellationToken))
        {
            if (!force)
                throw new ConflictException(
                    $"The {resource} is used by consumer group '{group.Group}'; nothing was deleted."
                );

            await groups.DeleteAsync(new(group.Topic, group.Group), cancellationToken);
        }

        await rows.TrashAsync(resource, cancellationToken);
    }

    public override Task RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    ) => rows.RestoreAsync(resource, cancellationToken);

    public override Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        rows.PurgeAsync(resource, cancellationToken);

    private Task<IReadOnlyList<TopicSnapshot>> ListTopicsAsync(ClusterScan scan) =>
        scan.OnceAsync(Kind, () => events.ListTopicsAsync(scan.Token));

    private async Task<List<ConsumerGroupSnapshot>> ListGroupsAsync(
        ResourceRef topic,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await groups.ListAsync(topic: null, cancellationToken)).Where(group =>
                group.Topic == topic.Name
                || (group.Subscription?.Output ?? group.Learner?.Anomalies?.Output) == topic.Name
            ),
        ];
}
