using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Events;

/// <summary>Assigns a group's partitions to its members, and guards their read positions with fencing tokens.</summary>
internal sealed class PartitionCursors(Database database)
{
    // The most dead letters that a fetch returns for retry, in addition to its batch.
    private const int MaxRetried = 50;

    public async Task<IReadOnlyList<PartitionLease>> RebalanceAsync(
        DbConnection connection,
        GroupId group,
        string member,
        List<string> members,
        CancellationToken token
    )
    {
        var cursors = await connection.QueryAsync(
            database.LockRow(
                "SELECT owner, fence FROM oml_event_cursor WHERE topic = @topic AND grp = @grp ORDER BY part"
            ),
            row => (Owner: row.IsDBNull(0) ? null : row.GetString(0), Fence: row.GetInt64(1)),
            token,
            GroupRows.Key(group)
        );
        var owners = cursors
            .Select(cursor => members.Contains(cursor.Owner ?? "") ? cursor.Owner : null)
            .ToArray();
        var assigned = PartitionShare.Of(member, members, owners);
        var leases = new List<PartitionLease>();
        for (var part = 0; part < cursors.Count; part++)
        {
            var (owner, fence) = cursors[part];
            var isAssigned = assigned.Contains(part);
            if (isAssigned && owner != member)
                fence++;
            if (isAssigned != (owner == member))
                await connection.RunAsync(
                    "UPDATE oml_event_cursor SET owner = @owner, fence = @fence WHERE topic = @topic AND grp = @grp AND part = @part",
                    token,
                    [
                        .. GroupRows.Key(group),
                        ("owner", isAssigned ? member : null),
                        ("fence", fence),
                        ("part", part),
                    ]
                );
            if (isAssigned)
                leases.Add(new PartitionLease(group, part, member, fence));
        }
        return leases;
    }

    public async Task<(long Position, int Tries)> ReadAsync(
        DbConnection connection,
        PartitionLease lease,
        bool locked,
        CancellationToken token
    )
    {
        const string Select =
            "SELECT position, tries, fence FROM oml_event_cursor WHERE topic = @topic AND grp = @grp AND part = @part";
        var found = await database.QueryAsync(
            connection,
            new SqlStatement(
                locked ? database.LockRow(Select) : Select,
                [.. GroupRows.Key(lease.Group), ("part", lease.Partition)]
            ),
            row => (Position: row.GetInt64(0), Tries: row.GetInt32(1), Fence: row.GetInt64(2)),
            token
        );
        if (found.Count == 0)
            throw new StaleAttemptException(
                Invariant(
                    $"The consumer group '{lease.Group}' no longer has a read position in partition {lease.Partition}. The group or its topic may have been deleted."
                )
            );
        var (position, tries, fence) = found[0];
        if (fence != lease.Fence)
            throw new StaleAttemptException(
                Invariant(
                    $"The lease on partition {lease.Partition} of group '{lease.Group}' is no longer valid. Either another consumer took over, or the group's read position was changed. The lease has fencing token {lease.Fence}, but the current token is {fence}. Fetch the events again to get a new lease."
                )
            );
        return (position, tries);
    }

    /// <summary>Reads the events at a cursor, and the dead letters to retry.</summary>
    public async Task<PartitionBatch> FetchAsync(
        DbConnection connection,
        PartitionLease lease,
        int max,
        CancellationToken token
    )
    {
        var cursor = await ReadAsync(connection, lease, locked: false, token);

        // An event wakes the consumers of all partitions, so most fetches find nothing.
        var (end, hasRetries) = await FindWorkAsync(connection, lease, token);
        if (end <= cursor.Position && !hasRetries)
            return new PartitionBatch(cursor.Position, cursor.Tries, [], []);

        var retried = !hasRetries
            ? []
            : await connection.QueryAsync(
                $"SELECT {EventRows.Columns} FROM oml_event_dead WHERE topic = @topic AND grp = @grp AND part = @part AND retrying = @yes ORDER BY position LIMIT @max",
                EventRows.Read,
                token,
                [
                    .. GroupRows.Key(lease.Group),
                    ("part", lease.Partition),
                    ("yes", true),
                    ("max", Math.Min(max, MaxRetried)),
                ]
            );
        var stored = new PartitionEvents(connection, lease.Group.Topic, lease.Partition);
        var events = await stored.ReadAsync(cursor.Position, end, max, token);

        // Erased events leave gaps, but consumers expect consecutive positions.
        var next = events is [var first, ..]
            ? first.Position
            : Math.Min(end, await stored.FindNextAsync(cursor.Position, token) ?? end);
        if (next > cursor.Position)
            cursor = await SkipGapAsync(connection, lease, (cursor.Position, next), token);
        return new PartitionBatch(
            cursor.Position,
            cursor.Tries,
            [.. events.TakeWhile((logged, i) => logged.Position == cursor.Position + i)],
            retried
        );
    }

    /// <summary>Returns a partition's end, and whether it has dead letters to retry. A bridge's source has only the latter.</summary>
    private async Task<(long End, bool HasRetries)> FindWorkAsync(
        DbConnection connection,
        PartitionLease lease,
        CancellationToken token
    )
    {
        var select = new SqlStatement(
            """
            SELECT coalesce((SELECT next_position FROM oml_event_partition WHERE topic = @topic AND part = @part), 0),
                EXISTS (SELECT 1 FROM oml_event_dead WHERE topic = @topic AND grp = @grp AND part = @part AND retrying)
            """,
            [.. GroupRows.Key(lease.Group), ("part", lease.Partition)]
        );
        var found = await database.QueryAsync(
            connection,
            select,
            row => (row.GetInt64(0), row.GetBoolean(1)),
            token
        );
        return found[0];
    }

    /// <summary>Moves a cursor over positions without events, unless it has moved since it was read.</summary>
    private async Task<(long Position, int Tries)> SkipGapAsync(
        DbConnection connection,
        PartitionLease lease,
        (long From, long End) gap,
        CancellationToken token
    )
    {
        await connection.RunAsync(
            "UPDATE oml_event_cursor SET position = @next, tries = 0, last_error = NULL WHERE topic = @topic AND grp = @grp AND part = @part AND position = @position AND fence = @fence",
            token,
            [
                .. GroupRows.Key(lease.Group),
                ("part", lease.Partition),
                ("position", gap.From),
                ("next", gap.End),
                ("fence", lease.Fence),
            ]
        );
        return await ReadAsync(connection, lease, locked: false, token);
    }
}
