using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Events;

// Group membership, partition leases and fetches.
internal sealed partial class SqlConsumerGroups
{
    public Task<IReadOnlyList<PartitionLease>> AcquireAsync(
        GroupId group,
        string member,
        TimeSpan expiry,
        CancellationToken cancellationToken
    )
    {
        EventChecks.Text(member, 1, "consumer");
        return database.TransactAsync<IReadOnlyList<PartitionLease>>(
            "lease partitions",
            async (connection, token) =>
            {
                // Lock the group, so that each member sees the assignments of the previous one. A paused learner keeps its owners, which serve its keys.
                var paused = await connection.ScalarAsync(
                    database.LockRow(
                        "SELECT paused AND learner IS NULL FROM oml_event_group WHERE topic = @topic AND grp = @grp"
                    ),
                    token,
                    GroupRows.Key(group)
                ) ?? throw NotFound(group);
                var now = time.GetUtcNow();
                await connection.RunAsync(
                    "INSERT INTO oml_event_member (topic, grp, member, expires_ticks) VALUES (@topic, @grp, @member, @expires) ON CONFLICT (topic, grp, member) DO UPDATE SET expires_ticks = excluded.expires_ticks",
                    token,
                    [
                        .. GroupRows.Key(group),
                        ("member", member),
                        ("expires", (now + expiry).UtcTicks),
                    ]
                );
                await connection.RunAsync(
                    "DELETE FROM oml_event_member WHERE topic = @topic AND grp = @grp AND expires_ticks < @now",
                    token,
                    [.. GroupRows.Key(group), ("now", now.UtcTicks)]
                );
                var members = await connection.QueryAsync(
                    "SELECT member FROM oml_event_member WHERE topic = @topic AND grp = @grp",
                    row => row.GetString(0),
                    token,
                    GroupRows.Key(group)
                );
                return await _cursors.RebalanceAsync(
                    connection,
                    group,
                    member,
                    Convert.ToBoolean(paused) ? [] : members,
                    token
                );
            },
            cancellationToken
        );
    }

    public Task<ILookup<GroupId, string>> RenewAsync(
        IEnumerable<GroupId> groups,
        string member,
        TimeSpan expiry,
        CancellationToken cancellationToken
    )
    {
        var keys = DatabaseText.Json(groups.Select(group => $"{group.Topic}/{group.Name}"));
        return database.ExecuteAsync(
            "renew leases",
            async (connection, token) =>
            {
                // No group lock is needed: a member that takes over deletes the expired row first, and a deleted row is not renewed.
                var now = time.GetUtcNow();
                await connection.RunAsync(
                    $"UPDATE oml_event_member SET expires_ticks = @expires WHERE member = @member AND {database.InJsonArray("topic || '/' || grp", "@groups")}",
                    token,
                    ("expires", (now + expiry).UtcTicks),
                    ("member", member),
                    ("groups", keys)
                );

                var members = await connection.QueryAsync(
                    "SELECT topic, grp, member FROM oml_event_member WHERE expires_ticks >= @now",
                    row =>
                        (
                            Group: new GroupId(row.GetString(0), row.GetString(1)),
                            Member: row.GetString(2)
                        ),
                    token,
                    ("now", now.UtcTicks)
                );
                return members.ToLookup(row => row.Group, row => row.Member);
            },
            cancellationToken
        );
    }

    public async Task<IReadOnlyList<PartitionLease>> ListPendingAsync(
        string member,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "find pending events",
            """
            SELECT c.topic, c.grp, c.part, c.fence
            FROM oml_event_cursor c JOIN oml_event_partition p ON p.topic = c.topic AND p.part = c.part
            WHERE c.owner = @member AND (
                p.next_position > c.position
                OR EXISTS (SELECT 1 FROM oml_event_dead d WHERE d.topic = c.topic AND d.grp = c.grp AND d.part = c.part AND d.retrying = @yes)
            )
            """,
            row => new PartitionLease(
                new GroupId(row.GetString(0), row.GetString(1)),
                row.GetInt32(2),
                member,
                row.GetInt64(3)
            ),
            cancellationToken,
            ("member", member),
            ("yes", true)
        );

    public async Task LeaveAsync(GroupId group, string member, CancellationToken cancellationToken)
    {
        await database.TransactAsync(
            "release leases",
            async (connection, token) =>
            {
                await connection.RunAsync(
                    "DELETE FROM oml_event_member WHERE topic = @topic AND grp = @grp AND member = @member",
                    token,
                    [.. GroupRows.Key(group), ("member", member)]
                );
                return await connection.RunAsync(
                    "UPDATE oml_event_cursor SET owner = NULL WHERE topic = @topic AND grp = @grp AND owner = @member",
                    token,
                    [.. GroupRows.Key(group), ("member", member)]
                );
            },
            cancellationToken
        );
        signals.Raise(EventSignals.Groups);
    }

    public Task<PartitionBatch> FetchAsync(
        PartitionLease lease,
        int max,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "fetch events",
            (connection, token) => _cursors.FetchAsync(connection, lease, max, token),
            cancellationToken
        );
}
