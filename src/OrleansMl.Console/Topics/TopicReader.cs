using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Core.Events;
using OrleansMl.Services.Events;

namespace OrleansMl.Console.Topics;

/// <summary>Reads the health of consumer groups and the latest events of topics. Callers check the viewer's access.</summary>
internal sealed class TopicReader(
    IEventLog log,
    IConsumerGroups groups,
    SubscriptionVersions versions,
    TimeProvider time
)
{
    /// <summary>The number of events that a topic's page shows.</summary>
    public const int LatestCount = 20;

    // A delay takes one query per partition, so it is read only for the groups with the most lag.
    private const int MaxDelays = 200;
    private const int MaxPayloadBytes = 32 << 20;
    private const int MaxPartitionBytes = 8 << 20;

    /// <summary>Returns the groups of some topics, by topic and name.</summary>
    public async Task<IReadOnlyList<GroupStatus>> ListGroupsAsync(
        IReadOnlyList<TopicSnapshot> topics,
        CancellationToken cancellationToken
    )
    {
        if (topics.All(topic => topic.Groups.Count == 0))
            return [];

        var specs = topics.ToDictionary(topic => topic.Name, topic => topic.Spec);
        var all = await groups.ListAsync(
            topics is [var only] ? only.Name : null,
            cancellationToken
        );
        var found = all.Where(group => specs.ContainsKey(group.Topic)).ToList();
        var measured = found.OrderByDescending(group => group.Lag).Take(MaxDelays).ToHashSet();

        List<GroupStatus> statuses = [];
        foreach (var group in found)
        {
            var delay = measured.Contains(group)
                ? await ReadDelayAsync(group, cancellationToken)
                : null;
            var described = await versions.WithWarningAsync(group, cancellationToken);
            statuses.Add(new(described, specs[group.Topic].MaxBacklog, delay));
        }
        return statuses;
    }

    /// <summary>Returns one group.</summary>
    /// <exception cref="Contracts.NotFoundException">There is no such topic or group.</exception>
    public async Task<GroupStatus> GetGroupAsync(GroupId id, CancellationToken cancellationToken)
    {
        var topic = await log.GetTopicAsync(id.Topic, cancellationToken);
        var group = await versions.WithWarningAsync(
            await groups.GetAsync(id, cancellationToken),
            cancellationToken
        );
        return new(group, topic.Spec.MaxBacklog, await ReadDelayAsync(group, cancellationToken));
    }

    /// <summary>Returns the newest events of a topic or one of its partitions, newest first and without gaps.</summary>
    public async Task<IReadOnlyList<LoggedEvent>> ListLatestAsync(
        TopicSnapshot topic,
        int? partition,
        CancellationToken cancellationToken
    )
    {
        var selected = topic
            .Partitions.Where(each =>
                each.Partition == (partition ?? each.Partition) && each.Next > each.First
            )
            .ToList();
        if (selected.Count == 0)
            return [];

        var averageBytes = Math.Max(1, selected.Max(each => each.Bytes / (each.Next - each.First)));
        var affordable = Math.Min(
            MaxPartitionBytes / topic.Spec.MaxEventBytes,
            MaxPayloadBytes / selected.Count / averageBytes
        );
        var count = (int)Math.Clamp(affordable, 1, LatestCount);
        var from = new TopicPosition([
            .. topic.Partitions.Select(each =>
                selected.Contains(each) ? Math.Max(each.First, each.Next - count) : long.MaxValue
            ),
        ]);
        var (events, _) = await log.ReadAsync(
            topic.Name,
            from,
            count * selected.Count,
            cancellationToken
        );

        // A partition that was read only in part may have unread events that are newer than another partition's.
        var completeSince = events
            .Where(each =>
                each.Position == from.Next[each.Partition]
                && each.Position > topic.Partitions[each.Partition].First
            )
            .Max(each => (DateTimeOffset?)each.PublishedAt);
        return
        [
            .. events
                .Where(each => completeSince is null || each.PublishedAt >= completeSince)
                .OrderByDescending(each => (each.PublishedAt, each.Position))
                .Take(LatestCount),
        ];
    }

    private async Task<TimeSpan?> ReadDelayAsync(
        ConsumerGroupSnapshot group,
        CancellationToken cancellationToken
    )
    {
        // A source's position belongs to its broker, not to the topic.
        if (group.Lag == 0 || group.Kind is GroupKind.Source)
            return null;

        var from = new TopicPosition([.. group.Partitions.Select(partition => partition.Position)]);
        try
        {
            var (events, _) = await log.ReadAsync(
                group.Topic,
                from,
                from.Next.Count,
                cancellationToken
            );
            return time.GetUtcNow() - events.Min(each => (DateTimeOffset?)each.PublishedAt);
        }
        catch (NotFoundException)
        {
            // The topic was deleted after its groups were listed.
            return null;
        }
    }
}
