using System.Data.Common;
using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Events;

// Offset commits and dead letters.
internal sealed partial class SqlConsumerGroups
{
    public async Task CommitAsync(
        PartitionLease lease,
        EventCommit commit,
        CancellationToken cancellationToken
    )
    {
        var consumed = await EventIdRaceException.RetryAsync(() =>
            database.TransactAsync(
                "commit consumed events",
                (connection, token) => CommitAsync(connection, lease, commit, token),
                cancellationToken
            )
        );
        if (commit.OutputTopic is { } output && commit.Outputs.Count > 0)
            notifier.Notify(output);
        EventTelemetry.Consumed.Add(
            consumed,
            EventTelemetry.Tag("topic", lease.Group.Topic),
            EventTelemetry.Tag("group", lease.Group.Name)
        );
        if (commit.Dead.Count > 0)
            EventTelemetry.Dead.Add(
                commit.Dead.Count,
                EventTelemetry.Tag("topic", lease.Group.Topic),
                EventTelemetry.Tag("group", lease.Group.Name)
            );
    }

    public async Task<int> FailAsync(
        PartitionLease lease,
        long position,
        string error,
        bool isCounted,
        CancellationToken cancellationToken
    ) =>
        await database.TransactAsync(
            "record a failed attempt",
            async (connection, token) =>
            {
                var cursor = await _cursors.ReadAsync(connection, lease, locked: true, token);
                if (cursor.Position != position)
                    throw PositionMismatch(lease, cursor.Position, position);
                var tries = cursor.Tries + (isCounted ? 1 : 0);
                await connection.RunAsync(
                    "UPDATE oml_event_cursor SET tries = @tries, last_error = @error WHERE topic = @topic AND grp = @grp AND part = @part",
                    token,
                    [
                        .. GroupRows.Key(lease.Group),
                        ("part", lease.Partition),
                        ("error", DatabaseText.Fit(error, GroupRows.MaxErrorLength)),
                        ("tries", tries),
                    ]
                );
                return tries;
            },
            cancellationToken
        );

    public async Task<IReadOnlyList<DeadEvent>> ListDeadAsync(
        GroupId group,
        int offset,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list dead letters",
            $"SELECT {EventRows.Columns}, tries, error, dead_ticks, retrying FROM oml_event_dead WHERE topic = @topic AND grp = @grp ORDER BY dead_ticks, part, position LIMIT @limit OFFSET @offset",
            row => new DeadEvent(
                EventRows.Read(row),
                row.GetInt32(8),
                row.GetString(9),
                EventRows.Time(row.GetInt64(10)),
                row.GetBoolean(11)
            ),
            cancellationToken,
            [.. GroupRows.Key(group), ("limit", limit), ("offset", offset)]
        );

    public async Task<long> RetryDeadAsync(
        GroupId group,
        IReadOnlyList<EventPosition> letters,
        CancellationToken cancellationToken
    )
    {
        var count = await UpdateDeadLettersAsync(
            "UPDATE oml_event_dead SET retrying = true",
            group,
            letters,
            cancellationToken
        );
        NotifyChanged(group);
        return count;
    }

    public Task<long> DiscardDeadAsync(
        GroupId group,
        IReadOnlyList<EventPosition> letters,
        CancellationToken cancellationToken
    ) => UpdateDeadLettersAsync("DELETE FROM oml_event_dead", group, letters, cancellationToken);

    private Task<long> UpdateDeadLettersAsync(
        string statement,
        GroupId group,
        IReadOnlyList<EventPosition> letters,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync<long>(
            "update dead letters",
            async (connection, token) =>
            {
                var all = $"{statement} WHERE topic = @topic AND grp = @grp";
                if (letters.Count == 0)
                    return await connection.RunAsync(all, token, GroupRows.Key(group));
                return await connection.RunManyAsync(
                    $"{all} AND part = @part AND position = @position",
                    [
                        .. letters.Select(
                            (string, object?)[] (letter) =>
                                [
                                    .. GroupRows.Key(group),
                                    ("part", letter.Partition),
                                    ("position", letter.Position),
                                ]
                        ),
                    ],
                    token
                );
            },
            cancellationToken
        );

    // Returns the number of newly consumed events, which is 0 for a repeated commit.
    private async Task<long> CommitAsync(
        DbConnection connection,
        PartitionLease lease,
        EventCommit commit,
        CancellationToken token
    )
    {
        var (position, _) = await _cursors.ReadAsync(connection, lease, locked: true, token);
        var from = commit.From ?? position;
        if (position == commit.Next && from != commit.Next)
            return 0;
        if (position != from || commit.Next < from)
            throw PositionMismatch(lease, position, commit.From ?? commit.Next);
        if (lease.Group.Topic.Contains(':', StringComparison.Ordinal) is false)
            await CheckEndAsync(connection, lease, commit.Next, token);
        await DeadLetterRows.ResolveRetriedAsync(connection, lease, commit, from, token);
        if (commit.OutputTopic is { } output && commit.Outputs.Count > 0)
            await AppendAsync(connection, output, commit, token);
        await DeadLetterRows.InsertAsync(connection, lease, commit, from, time.GetUtcNow(), token);
        if (commit.Next > from)
            await connection.RunAsync(
                "UPDATE oml_event_cursor SET position = @position, tries = 0, last_error = NULL WHERE topic = @topic AND grp = @grp AND part = @part",
                token,
                [
                    .. GroupRows.Key(lease.Group),
                    ("part", lease.Partition),
                    ("position", commit.Next),
                ]
            );
        return commit.Next - from + commit.Retried.Count;
    }

    private async Task AppendAsync(
        DbConnection connection,
        string output,
        EventCommit commit,
        CancellationToken token
    )
    {
        foreach (var part in commit.Outputs.Chunk(EventChecks.MaxBatch))
            await appender.AppendAsync(connection, output, part, token);
    }

    private static async Task CheckEndAsync(
        DbConnection connection,
        PartitionLease lease,
        long next,
        CancellationToken token
    )
    {
        var end = await connection.ScalarAsync(
            "SELECT next_position FROM oml_event_partition WHERE topic = @topic AND part = @part",
            token,
            ("topic", lease.Group.Topic),
            ("part", lease.Partition)
        );
        if (end is null || next > Convert.ToInt64(end, CultureInfo.InvariantCulture))
            throw new InvalidInputException(
                Invariant(
                    $"The field 'next' is {next}, which is past the end of the partition. Partition {lease.Partition} of topic '{lease.Group.Topic}' ends at position {end ?? 0}. Send the position that follows the last fetched event."
                )
            );
    }

    private static StaleAttemptException PositionMismatch(
        PartitionLease lease,
        long position,
        long expected
    ) =>
        new(
            Invariant(
                $"Group '{lease.Group}' is at position {position} in partition {lease.Partition}, but the request expected {expected}. The events were already committed, or the group's position was changed. Fetch again."
            )
        );
}
