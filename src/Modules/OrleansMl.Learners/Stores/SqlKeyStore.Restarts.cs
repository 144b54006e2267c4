using System.Data.Common;
using System.Globalization;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Learners.Stores;

// Keys that are set aside stay in their tables under an unused partition number, where the deletions and erasures of all releases find them.
internal sealed partial class SqlKeyStore
{
    private const int SlotStride = 100_000;
    private const string InGroup = "topic = @topic AND grp = @grp";

    public async Task<IReadOnlyList<StoredRange>> ListRangesAsync(
        GroupId learner,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list a learner's checkpoints",
            $"SELECT part, position, state FROM oml_learner_range WHERE {InGroup} AND state IS NOT NULL ORDER BY part",
            row => new StoredRange(
                row.GetInt32(0) % SlotStride,
                row.GetInt32(0) / SlotStride,
                row.GetInt64(1),
                row.GetString(2)
            ),
            cancellationToken,
            GroupRows.Key(learner)
        );

    public async Task<IReadOnlyList<long>> ListDeadAsync(
        PartitionLease lease,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list a learner's dead letters",
            $"SELECT position FROM oml_event_dead WHERE {InRange}",
            row => row.GetInt64(0),
            cancellationToken,
            RangeOf(lease)
        );

    public Task<RangeCheckpoint> RestartAsync(
        RangeSession session,
        RangeRestart restart,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "restart a learner",
            async (connection, token) =>
            {
                // As in a seek, the partitions are locked first, so that retention cannot trim the position meanwhile.
                var lease = session.Lease;
                await rows.LockAllAsync(connection, lease.Group.Topic, token);
                var (position, _) = await _cursors.ReadAsync(
                    connection,
                    lease,
                    locked: true,
                    token
                );
                var (first, end, _) = await RequireAsync(connection, session, token);
                var start = Math.Max(first, restart.Position);

                // A transaction is repeated if its confirmation is lost, and must not swap the keys twice.
                var stored = await connection.ScalarAsync(
                    $"SELECT state FROM oml_learner_range WHERE {InRange}",
                    token,
                    RangeOf(lease)
                );
                await MoveAsync(connection, session, start, restart.State, token);
                if (restart.SetAsideState is null || stored as string != restart.State)
                {
                    await ClearAsync(connection, lease, position, restart.SetAsideState, token);
                    await connection.RunAsync(
                        $"DELETE FROM oml_event_dead WHERE {InRange} AND position >= @position",
                        token,
                        [.. RangeOf(lease), ("position", start)]
                    );
                    if (restart.RestoredSlot is not null)
                        await RestoreAsync(connection, lease, restart, token);
                }

                return new RangeCheckpoint(
                    start,
                    end,
                    restart.State,
                    await CountAsync(connection, lease, token)
                );
            },
            cancellationToken
        );

    private static async Task<long> CountAsync(
        DbConnection connection,
        PartitionLease lease,
        CancellationToken token
    ) =>
        Convert.ToInt64(
            await connection.ScalarAsync(
                $"SELECT count(*) FROM oml_learner_key WHERE {InRange}",
                token,
                RangeOf(lease)
            ),
            CultureInfo.InvariantCulture
        );

    private static Task<List<(int Part, long Position)>> ListSetAsideAsync(
        DbConnection connection,
        PartitionLease lease,
        CancellationToken token
    ) =>
        connection.QueryAsync(
            $"SELECT part, position FROM oml_learner_range WHERE {InGroup} AND part > @part AND part % {SlotStride} = @part",
            row => (row.GetInt32(0), row.GetInt64(1)),
            token,
            RangeOf(lease)
        );

    private static async Task ClearAsync(
        DbConnection connection,
        PartitionLease lease,
        long position,
        string? setAsideState,
        CancellationToken token
    )
    {
        var parts = (await ListSetAsideAsync(connection, lease, token))
            .Select(each => each.Part)
            .Append(lease.Partition);
        if (setAsideState is null)
        {
            foreach (var part in parts)
                await connection.RunAsync(
                    $"DELETE FROM oml_learner_key WHERE {InRange}; DELETE FROM oml_learner_range WHERE {InRange} AND part >= {SlotStride}",
                    token,
                    [.. GroupRows.Key(lease.Group), ("part", part)]
                );
            return;
        }

        (string, object?)[] values = [.. RangeOf(lease), ("aside", parts.Max() + SlotStride)];
        if (
            await connection.RunAsync(
                $"UPDATE oml_learner_key SET part = @aside WHERE {InRange}",
                token,
                values
            ) > 0
        )
            await connection.RunAsync(
                "INSERT INTO oml_learner_range (topic, grp, part, session, position, state) VALUES (@topic, @grp, @aside, '', @position, @state)",
                token,
                [.. values, ("position", position), ("state", setAsideState)]
            );
    }

    private static async Task ResetAsync(
        DbConnection connection,
        PartitionLease lease,
        KeyResets resets,
        CancellationToken token
    )
    {
        // A replay repeats old resets, which the keys that were set aside have already had.
        foreach (var (part, position) in await ListSetAsideAsync(connection, lease, token))
            await connection.RunManyAsync(
                $"DELETE FROM oml_learner_key WHERE {InRange} AND entity = @entity",
                [
                    .. resets
                        .Positions.Where(reset => reset.Value >= position)
                        .Select(
                            (string, object?)[] (reset) =>
                                [
                                    .. GroupRows.Key(lease.Group),
                                    ("part", part),
                                    ("entity", reset.Key),
                                ]
                        ),
                ],
                token
            );

        // The key of a dead letter may be missing or differ from its field.
        var obsolete = await connection.QueryAsync(
            $"SELECT position, payload FROM oml_event_dead WHERE {InRange}",
            long? (row) =>
                EventKeys.Find(row.GetFieldValue<byte[]>(1), resets.KeyField) is { } key
                && row.GetInt64(0) < resets.Positions.GetValueOrDefault(key)
                    ? row.GetInt64(0)
                    : null,
            token,
            RangeOf(lease)
        );
        await connection.RunManyAsync(
            $"DELETE FROM oml_event_dead WHERE {InRange} AND position = @position",
            [
                .. obsolete
                    .OfType<long>()
                    .Select(
                        (string, object?)[] (position) =>
                            [.. RangeOf(lease), ("position", position)]
                    ),
            ],
            token
        );
    }

    // Of the other definition's dead letters, the restored keys have learned the earlier ones. The later ones have expired in the topic.
    private Task<int> RestoreAsync(
        DbConnection connection,
        PartitionLease lease,
        RangeRestart restart,
        CancellationToken token
    ) =>
        connection.RunAsync(
            $"""
            UPDATE oml_learner_key SET part = @part WHERE {InGroup} AND part = @aside;
            DELETE FROM oml_learner_range WHERE {InGroup} AND part = @aside;
            DELETE FROM oml_event_dead WHERE {InRange} AND position < @position AND NOT ({database.InJsonArray(
                "CAST(position AS text)",
                "@dead"
            )});
            UPDATE oml_event_dead SET retrying = @yes WHERE {InRange} AND position >= @position
            """,
            token,
            [
                .. RangeOf(lease),
                ("aside", lease.Partition + (restart.RestoredSlot * SlotStride)),
                ("position", restart.Position),
                (
                    "dead",
                    DatabaseText.Json(
                        restart.RestoredDead.Select(position => Invariant($"{position}")).ToList()
                    )
                ),
                ("yes", true),
            ]
        );
}
