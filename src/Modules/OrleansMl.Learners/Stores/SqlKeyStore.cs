using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;
using OrleansMl.Storage.Events;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Learners.Stores;

/// <inheritdoc/>
internal sealed partial class SqlKeyStore(Database database, EventRows rows, TimeProvider time)
    : IKeyStore
{
    private const string InRange = "topic = @topic AND grp = @grp AND part = @part";
    private const string InsertKeys = """
        INSERT INTO oml_learner_key (topic, grp, part, entity, events, gain, arrival_ticks, state)
        SELECT @topic, @grp, @part, given.entity, given.events, given.gain, given.arrival, given.state FROM @rows
        """;
    private const string UpsertKeys = $"""
        {InsertKeys} WHERE true
        ON CONFLICT (topic, grp, part, entity) DO UPDATE SET events = excluded.events, gain = excluded.gain, arrival_ticks = excluded.arrival_ticks, state = excluded.state
        """;
    private const int MaxRetried = 200;

    // Keeps a statement's arrays below PostgreSQL's work_mem, beyond which it copies them to a file.
    private const int KeysPerBatch = 200;

    private readonly PartitionCursors _cursors = new(database);

    public Task<RangeCheckpoint> OpenAsync(
        RangeSession session,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "open a learner's keys",
            async (connection, token) =>
            {
                var range = RangeOf(session.Lease);
                var (position, _) = await _cursors.ReadAsync(
                    connection,
                    session.Lease,
                    locked: true,
                    token
                );
                await connection.RunAsync(
                    "INSERT INTO oml_learner_range (topic, grp, part, session, position) VALUES (@topic, @grp, @part, @session, -1) ON CONFLICT (topic, grp, part) DO UPDATE SET session = excluded.session",
                    token,
                    [.. range, ("session", session.Id)]
                );

                var state = await connection.ScalarAsync(
                    $"SELECT state FROM oml_learner_range WHERE {InRange} AND position = @position",
                    token,
                    [.. range, ("position", position)]
                );
                var keys = await CountAsync(connection, session.Lease, token);
                var (_, end, _) = await RequireAsync(connection, session, token);
                return new RangeCheckpoint(position, end, state as string, keys);
            },
            cancellationToken
        );

    public Task<IReadOnlyList<LoggedEvent>> PeekEventsAsync(
        string topic,
        int partition,
        long from,
        int max,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync<IReadOnlyList<LoggedEvent>>(
            "read a learner's events",
            async (connection, token) =>
            {
                var stored = new PartitionEvents(connection, topic, partition);
                return await stored.ReadAsync(from, await stored.FindEndAsync(token), max, token);
            },
            cancellationToken
        );

    public async Task<IReadOnlyDictionary<string, byte[]>> PeekKeysAsync(
        GroupId learner,
        int partition,
        IReadOnlyCollection<string> keys,
        int others,
        CancellationToken cancellationToken
    )
    {
        const string Select = $"SELECT entity, state FROM oml_learner_key WHERE {InRange}";
        var found = await database.QueryAsync(
            "read some of a learner's keys",
            $"{Select} AND {database.InJsonArray("entity", "@keys")} UNION ALL SELECT * FROM ({Select} ORDER BY entity LIMIT @max) AS sampled",
            row => (Key: row.GetString(0), State: row.GetFieldValue<byte[]>(1)),
            cancellationToken,
            [
                .. GroupRows.Key(learner),
                ("part", partition),
                ("keys", DatabaseText.Json(keys)),
                ("max", others),
            ]
        );
        return found.DistinctBy(each => each.Key).ToDictionary();
    }

    public Task<RangePage> FetchAsync(
        RangeSession session,
        long from,
        int max,
        bool withIds,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            "fetch a learner's events",
            async (connection, token) =>
            {
                var lease = session.Lease;
                var (first, end, hasRetries) = await RequireAsync(connection, session, token);
                if (hasRetries)
                {
                    var retried = await connection.QueryAsync(
                        $"SELECT {EventRows.Columns} FROM oml_event_dead WHERE {InRange} AND retrying ORDER BY position LIMIT @max",
                        EventRows.Read,
                        token,
                        [.. RangeOf(lease), ("max", MaxRetried)]
                    );
                    if (retried.Count > 0)
                        return new RangePage(end, [], retried);
                }

                var stored = new PartitionEvents(connection, lease.Group.Topic, lease.Partition);
                var blocks = await stored.ReadBlocksAsync(
                    Math.Max(from, first),
                    end,
                    max,
                    withIds,
                    token
                );
                return new RangePage(end, blocks, []);
            },
            cancellationToken
        );

    public Task<IReadOnlyDictionary<string, byte[]>> LoadAsync(
        RangeSession session,
        IReadOnlyCollection<string> keys,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync<IReadOnlyDictionary<string, byte[]>>(
            "load a learner's keys",
            async (connection, token) =>
            {
                // Unlike a join, the subquery uses the whole primary key even if the table's statistics are outdated.
                Dictionary<string, byte[]> found = [];
                var select = new SqlStatement(
                    $"SELECT given.wanted, (SELECT state FROM oml_learner_key WHERE {InRange} AND entity = given.wanted) FROM @rows",
                    RangeOf(session.Lease)
                )
                {
                    Rows = [("wanted", keys.ToArray())],
                    IsPlannedEachTime = true,
                    OnRow = row =>
                    {
                        if (!row.IsDBNull(1))
                            found[row.GetString(0)] = (byte[])row.GetValue(1);
                    },
                };
                await database.RunBatchAsync(connection, [select], token);

                // Checked afterwards: a later session's rows would contain events that this one has yet to learn.
                await RequireAsync(connection, session, token);
                return found;
            },
            cancellationToken
        );

    public Task CommitAsync(
        RangeSession session,
        EventCommit commit,
        string state,
        IEnumerable<(StoredKey Row, byte[] State)> keys,
        KeyResets? resets,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "store a learner's checkpoint",
            async (connection, token) =>
            {
                var lease = session.Lease;
                var from = commit.From!.Value;
                await _cursors.ReadAsync(connection, lease, locked: true, token);
                await MoveAsync(connection, session, commit.Next, state, token);
                await DeadLetterRows.ResolveRetriedAsync(connection, lease, commit, from, token);
                var dead = await CompleteAsync(connection, lease, commit.Dead, token);
                await DeadLetterRows.InsertAsync(
                    connection,
                    lease,
                    commit with
                    {
                        Dead = dead,
                    },
                    from,
                    time.GetUtcNow(),
                    token
                );

                foreach (var batch in keys.Chunk(KeysPerBatch))
                    await WriteAsync(connection, RangeOf(lease), batch, token);
                if (resets is { Positions.Count: > 0 })
                    await ResetAsync(connection, lease, resets, token);
                return commit.Next;
            },
            cancellationToken
        );

    // Here and below, the first condition lets the database use the partial index.
    public Task<IReadOnlyList<StoredKey>> ListTopAsync(
        PartitionLease lease,
        bool isWorst,
        int max,
        CancellationToken cancellationToken
    ) =>
        ListAsync(
            isWorst
                ? "gain <> 0 AND gain < 0 ORDER BY gain"
                : "gain <> 0 AND gain > 0 ORDER BY gain DESC",
            [.. RangeOf(lease), ("max", max)],
            cancellationToken
        );

    public Task<IReadOnlyList<StoredKey>> ListByArrivalAsync(
        PartitionLease lease,
        long afterTicks,
        int max,
        CancellationToken cancellationToken
    ) =>
        ListAsync(
            "arrival_ticks > 0 AND arrival_ticks > @after ORDER BY arrival_ticks",
            [.. RangeOf(lease), ("after", afterTicks), ("max", max)],
            cancellationToken
        );

    private static (string, object?)[] RangeOf(PartitionLease lease) =>
        [.. GroupRows.Key(lease.Group), ("part", lease.Partition)];

    // A fetched event lacks fields that its dead letter needs. It is gone if it was erased meanwhile.
    private static async Task<List<FailedEvent>> CompleteAsync(
        DbConnection connection,
        PartitionLease lease,
        IEnumerable<FailedEvent> dead,
        CancellationToken token
    )
    {
        List<FailedEvent> complete = [];
        var events = new PartitionEvents(connection, lease.Group.Topic, lease.Partition);
        foreach (var failed in dead)
        {
            if (await events.FindAsync(failed.Event.Position, token) is { } stored)
                complete.Add(failed with { Event = stored });
        }
        return complete;
    }

    private async Task WriteAsync(
        DbConnection connection,
        (string, object?)[] range,
        (StoredKey Row, byte[] State)[] keys,
        CancellationToken token
    )
    {
        await connection.RunManyAsync(
            $"DELETE FROM oml_learner_key WHERE {InRange} AND entity = @entity",
            [
                .. keys.Where(key => key.Row.Events == 0)
                    .Select((string, object?)[] (key) => [.. range, ("entity", key.Row.Key)]),
            ],
            token
        );

        var writes = keys.Where(key => key.Row.Events > 0)
            .GroupBy(key => key.Row.IsNew)
            .Select(alike => WithKeys(alike.Key ? InsertKeys : UpsertKeys, range, [.. alike]));
        await database.RunBatchAsync(connection, [.. writes], token);
    }

    private static SqlStatement WithKeys(
        string sql,
        (string, object?)[] range,
        (StoredKey Row, byte[] State)[] keys
    ) =>
        new(sql, range)
        {
            Rows =
            [
                ("entity", Array.ConvertAll(keys, key => key.Row.Key)),
                ("events", Array.ConvertAll(keys, key => key.Row.Events)),
                ("gain", Array.ConvertAll(keys, key => key.Row.Gain)),
                ("arrival", Array.ConvertAll(keys, key => key.Row.ArrivalTicks)),
                ("state", Array.ConvertAll(keys, key => key.State)),
            ],
        };

    // The update locks the range's row, so an erasure either sees this transaction's keys or makes it fail.
    private static async Task MoveAsync(
        DbConnection connection,
        RangeSession session,
        long position,
        string state,
        CancellationToken token
    )
    {
        (string, object?)[] values = [.. RangeOf(session.Lease), ("position", position)];
        var moved = await connection.RunAsync(
            $"UPDATE oml_learner_range SET position = @position, state = @state WHERE {InRange} AND session = @session",
            token,
            [.. values, ("state", state), ("session", session.Id)]
        );
        if (moved == 0)
            throw Ended(session);

        await connection.RunAsync(
            $"UPDATE oml_event_cursor SET position = @position WHERE {InRange}",
            token,
            values
        );
    }

    private async Task<(long First, long End, bool HasRetries)> RequireAsync(
        DbConnection connection,
        RangeSession session,
        CancellationToken token
    ) =>
        await database.QueryAsync(
            connection,
            new SqlStatement(
                """
                SELECT p.first_position, p.next_position, EXISTS (SELECT 1 FROM oml_event_dead d WHERE d.topic = c.topic AND d.grp = c.grp AND d.part = c.part AND d.retrying)
                FROM oml_event_cursor c
                JOIN oml_learner_range r ON r.topic = c.topic AND r.grp = c.grp AND r.part = c.part
                JOIN oml_event_partition p ON p.topic = c.topic AND p.part = c.part
                WHERE c.topic = @topic AND c.grp = @grp AND c.part = @part AND c.fence = @fence AND r.session = @session
                """,
                [.. RangeOf(session.Lease), ("fence", session.Lease.Fence), ("session", session.Id)]
            ),
            row => (row.GetInt64(0), row.GetInt64(1), row.GetBoolean(2)),
            token
        )
            is [var found]
            ? found
            : throw Ended(session);

    private static StaleAttemptException Ended(RangeSession session) =>
        new(
            Invariant(
                $"The keys in partition {session.Lease.Partition} of learner '{session.Lease.Group}' were reassigned, repositioned or erased."
            )
        );

    private async Task<IReadOnlyList<StoredKey>> ListAsync(
        string selection,
        (string, object?)[] parameters,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list a learner's keys",
            $"SELECT entity, events, gain, arrival_ticks FROM oml_learner_key WHERE {InRange} AND {selection} LIMIT @max",
            row => new StoredKey(
                row.GetString(0),
                row.GetInt64(1),
                row.GetDouble(2),
                row.GetInt64(3)
            ),
            cancellationToken,
            parameters
        );
}
