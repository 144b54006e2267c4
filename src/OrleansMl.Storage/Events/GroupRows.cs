using System.Data.Common;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

/// <summary>Reads consumer groups with their cursors, lag and dead-letter counts.</summary>
internal static class GroupRows
{
    public const int MaxErrorLength = 2_000;

    public static (string Name, object? Value)[] Key(GroupId group) =>
        [("topic", group.Topic), ("grp", group.Name)];

    /// <summary>Reads the matching groups and records their lag. A null filter matches all.</summary>
    public static async Task<IReadOnlyList<ConsumerGroupSnapshot>> ReadAsync(
        DbConnection connection,
        string? topic,
        string? name,
        CancellationToken token
    )
    {
        (string, object?)[] parameters =
        [
            .. topic is null ? [] : new (string, object?)[] { ("topic", topic) },
            .. name is null ? [] : new (string, object?)[] { ("grp", name) },
        ];
        var where = string.Join(
            " AND ",
            parameters.Select(p => $"g.{p.Item1} = @{p.Item1}").Prepend("1 = 1")
        );
        var cursors = (
            await connection.QueryAsync(
                $"SELECT g.topic, g.grp, g.part, g.position, g.owner, g.fence, g.tries, g.last_error, p.next_position FROM oml_event_cursor g LEFT JOIN oml_event_partition p ON p.topic = g.topic AND p.part = g.part WHERE {where} ORDER BY g.part",
                row =>
                    (
                        Group: new GroupId(row.GetString(0), row.GetString(1)),
                        Partition: Partition(row)
                    ),
                token,
                parameters
            )
        ).ToLookup(row => row.Group, row => row.Partition);
        // Every silo lists the groups every few seconds, and many clusters have none.
        if (cursors.Count == 0)
            return [];
        var dead = (
            await connection.QueryAsync(
                $"SELECT g.topic, g.grp, count(*) FROM oml_event_dead g WHERE {where} GROUP BY g.topic, g.grp",
                row =>
                    (
                        Group: new GroupId(row.GetString(0), row.GetString(1)),
                        Count: row.GetInt64(2)
                    ),
                token,
                parameters
            )
        ).ToDictionary(row => row.Group, row => row.Count);
        var groups = await connection.QueryAsync(
            $"SELECT g.topic, g.grp, g.kind, g.spec, g.subscription, g.paused, g.reason, g.revision, g.epoch, g.created_ticks, g.learner FROM oml_event_group g WHERE {where} ORDER BY g.topic, g.grp",
            row => Snapshot(row, cursors, dead),
            token,
            parameters
        );

        // A group without cursors was created after the first query, and would seem to have no partitions and no lag.
        groups = [.. groups.Where(group => group.Partitions.Count > 0)];
        foreach (var group in groups)
            EventTelemetry.Lag.Record(
                group.Lag,
                EventTelemetry.Tag("topic", group.Topic),
                EventTelemetry.Tag("group", group.Group)
            );
        return groups;
    }

    private static ConsumerGroupSnapshot Snapshot(
        DbDataReader row,
        ILookup<GroupId, GroupPartition> cursors,
        Dictionary<GroupId, long> dead
    )
    {
        var id = new GroupId(row.GetString(0), row.GetString(1));
        var partitions = cursors[id].ToList();
        return new ConsumerGroupSnapshot
        {
            Topic = id.Topic,
            Group = id.Name,
            Kind = Enum.Parse<GroupKind>(row.GetString(2)),
            Spec = DatabaseText.Parse<ConsumerGroupSpec>(row.GetString(3)),
            Subscription = row.IsDBNull(4)
                ? null
                : DatabaseText.Parse<SubscriptionSpec>(row.GetString(4)),
            Learner = row.IsDBNull(10) ? null : DatabaseText.Parse<LearnerSpec>(row.GetString(10)),
            Paused = row.GetBoolean(5),
            Reason = row.GetString(6),
            Revision = row.GetInt64(7),
            Epoch = row.GetInt64(8),
            CreatedAt = EventRows.Time(row.GetInt64(9)),
            Lag = partitions.Sum(partition => partition.Lag),
            Dead = dead.GetValueOrDefault(id),
            Position = new TopicPosition([
                .. partitions.Select(partition => partition.Position),
            ]).ToString(),
            Partitions = partitions,
        };
    }

    private static GroupPartition Partition(DbDataReader row) =>
        new()
        {
            Partition = row.GetInt32(2),
            Position = row.GetInt64(3),
            Owner = row.IsDBNull(4) ? null : row.GetString(4),
            Fence = row.GetInt64(5),
            Tries = row.GetInt32(6),
            LastError = row.IsDBNull(7) ? null : row.GetString(7),
            // The end offset of an external source is unknown.
            Lag = row.IsDBNull(8) ? 0 : row.GetInt64(8) - row.GetInt64(3),
        };
}
