using System.Data.Common;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlOutcomeRowStore(Database database) : IOutcomeRowStore
{
    private const int DefaultsAtOnce = 2_000;

    // With fewer outcomes, or fewer predictions that still lack theirs, one class alone is what happened.
    private const int MinOneClassRows = 30;
    private const double MinUnreportedFraction = 0.1;

    // The condition of the partial index is repeated, so that both databases use it.
    private const string Uncollected =
        "oml_quality_prediction WHERE model = @model AND row_state < 2";

    public Task<IReadOnlyDictionary<string, (string Id, int Row)>> FindByKeyAsync(
        string model,
        IReadOnlyList<string> keys,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync<IReadOnlyDictionary<string, (string Id, int Row)>>(
            "find predictions by key",
            async (connection, token) =>
            {
                var find = new SqlStatement(
                    "SELECT kept.row_key, id, item, joined > 0 AND is_default IS NULL, joined, predicted_at FROM @rows CROSS JOIN oml_quality_prediction AS kept WHERE model = @model AND kept.row_key = given.row_key",
                    ("model", model)
                )
                {
                    Rows = [("row_key", keys.Distinct().ToArray())],
                    IsPlannedEachTime = true,
                };
                var found = await database.QueryAsync(
                    connection,
                    find,
                    row =>
                        (
                            Key: row.GetString(0),
                            Id: row.GetString(1),
                            Row: (int)row.GetInt64(2),
                            Rank: (row.GetBoolean(3), row.GetInt64(4) > 0, row.GetInt64(5))
                        ),
                    token
                );
                return found
                    .GroupBy(each => each.Key)
                    .Select(same => same.MaxBy(each => (each.Rank, each.Row)))
                    .ToDictionary(each => each.Key, each => (each.Id, each.Row));
            },
            cancellationToken
        );

    public Task<JoinStatus[]> ReviseAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "revise outcomes",
            (connection, token) =>
                new PredictionRows(database, connection, context).ReviseAsync(outcomes, token),
            cancellationToken
        );

    public async Task<int> ApplyDefaultAsync(
        string model,
        DateTimeOffset before,
        TimeSpan wait,
        GroundTruth outcome,
        Func<IEnumerable<int>, Task<JoinContext>> createContext,
        CancellationToken cancellationToken
    )
    {
        var open = await database.QueryAsync(
            "find predictions without outcomes",
            $"""
            SELECT id, item, version, predicted_at, row_key, (
                SELECT count(*) FROM oml_quality_prediction AS other
                WHERE other.model = kept.model AND other.row_key = kept.row_key AND other.joined > 0 AND abs(other.predicted_at - kept.predicted_at) < @wait)
            FROM oml_quality_prediction AS kept
            WHERE model = @model AND row_state < 2 AND joined = 0 AND predicted_at < @before ORDER BY predicted_at LIMIT {DefaultsAtOnce}
            """,
            row =>
                (
                    Outcome: new GroundTruthOutcome(
                        row.GetString(0),
                        (int)row.GetInt64(1),
                        (int)row.GetInt64(2),
                        DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)),
                        outcome.Label,
                        outcome.Number
                    ),
                    Key: row.GetValue(4) as string,
                    IsSettled: row.GetInt64(5) > 0
                ),
            cancellationToken,
            ("model", model),
            ("before", before.ToUnixTimeMilliseconds()),
            ("wait", (long)wait.TotalMilliseconds)
        );
        if (open.Count == 0)
            return 0;

        // A key's later predictions are examined again, once its first one has the outcome.
        HashSet<string> keys = [];
        List<GroundTruthOutcome> defaults =
        [
            .. open.Where(each => !each.IsSettled && (each.Key is null || keys.Add(each.Key)))
                .Select(each => each.Outcome),
        ];
        var context = await createContext(open.Select(each => each.Outcome.Version));
        await database.TransactAsync(
            "apply default outcomes",
            async (connection, token) =>
            {
                var statuses = (
                    await new PredictionRows(database, connection, context).JoinAsync(
                        [new(context, defaults)],
                        token
                    )
                )[0];
                var byStatus = defaults
                    .Zip(statuses)
                    .ToLookup(each => each.Second, each => each.First);
                await UpdateAsync(
                    connection,
                    model,
                    "is_default = 1",
                    "true",
                    byStatus[JoinStatus.Joined].Select(each => (each.Id, (long)each.Row)),
                    read: null,
                    token
                );

                // An outcome that does not fit a prediction never will.
                var skipped = open.Where(each => each.IsSettled)
                    .Select(each => each.Outcome)
                    .Concat(byStatus[JoinStatus.Unknown]);
                await UpdateAsync(
                    connection,
                    model,
                    "row_state = 2",
                    "joined = 0",
                    skipped.Select(each => (each.Id, (long)each.Row)),
                    read: null,
                    token
                );
                return true;
            },
            cancellationToken
        );
        return open.Count;
    }

    public async Task<long> CountAsync(
        string model,
        DateTimeOffset before,
        bool hasOutcome,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var counts = await database.QueryAsync(
            "count outcomes",
            $"SELECT count(*) FROM (SELECT 1 FROM {Uncollected} AND joined = @joined AND predicted_at < @before LIMIT @limit) AS counted",
            row => row.GetInt64(0),
            cancellationToken,
            ("model", model),
            ("joined", hasOutcome ? 1L : 0L),
            ("before", before.ToUnixTimeMilliseconds()),
            ("limit", (long)limit)
        );
        return counts[0];
    }

    public async Task<bool> HasOnlyOneOutcomeAsync(
        string model,
        CancellationToken cancellationToken
    )
    {
        var periods = await database.QueryAsync(
            "compare outcomes",
            $"SELECT count(*), min(predicted_at), max(predicted_at) FROM {Uncollected} AND joined = 1 AND claims IS NULL GROUP BY label, actual LIMIT 2",
            row => (Rows: row.GetInt64(0), From: row.GetInt64(1), To: row.GetInt64(2)),
            cancellationToken,
            ("model", model)
        );
        if (periods is not [{ Rows: >= MinOneClassRows } only])
            return false;

        var needed = (long)Math.Ceiling(MinUnreportedFraction * only.Rows);
        var unreported = await database.QueryAsync(
            "count predictions without outcomes",
            $"SELECT count(*) FROM (SELECT 1 FROM {Uncollected} AND joined = 0 AND predicted_at BETWEEN @begin AND @end LIMIT @limit) AS counted",
            row => row.GetInt64(0),
            cancellationToken,
            ("model", model),
            ("begin", only.From),
            ("end", only.To),
            ("limit", needed)
        );
        return unreported[0] >= needed;
    }

    public Task<IReadOnlyList<OutcomeRow>> ClaimAsync(
        string model,
        DateTimeOffset before,
        int limit,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync<IReadOnlyList<OutcomeRow>>(
            "claim outcomes",
            async (connection, token) =>
            {
                var oldest = await connection.QueryAsync(
                    $"SELECT id, item FROM {Uncollected} AND joined IN (1, {OutcomeRevision.Unobservable}) AND predicted_at < @before ORDER BY predicted_at, id, item LIMIT @limit",
                    row => (row.GetString(0), row.GetInt64(1)),
                    token,
                    ("model", model),
                    ("before", before.ToUnixTimeMilliseconds()),
                    ("limit", (long)limit)
                );
                var claimed = await UpdateAsync(
                    connection,
                    model,
                    "row_state = 1, claims = coalesce(claims, 0) + 1",
                    "true",
                    oldest,
                    ReadClaimed,
                    token
                );
                return
                [
                    .. claimed
                        .OrderBy(row => row.Prediction.At)
                        .ThenBy(row => row.Prediction.Id, StringComparer.Ordinal)
                        .ThenBy(row => row.Prediction.Row),
                ];
            },
            cancellationToken
        );

    public Task CompleteAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "mark outcomes as collected",
            (connection, token) =>
                UpdateAsync(
                    connection,
                    model,
                    "row_state = 2",
                    "row_state = 1",
                    rows.Select(row => row.Identity),
                    read: null,
                    token
                ),
            cancellationToken
        );

    public Task ForgetUnreportedAsync(
        string model,
        DateTimeOffset before,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "delete predictions",
            $"DELETE FROM {Uncollected} AND joined = 0 AND predicted_at < @before",
            cancellationToken,
            ("model", model),
            ("before", before.ToUnixTimeMilliseconds())
        );

    public Task CountUnknownAsync(
        string model,
        int outcomes,
        CancellationToken cancellationToken
    ) =>
        database.RunAsync(
            "count unknown outcomes",
            "UPDATE oml_retraining SET unknown_outcomes = unknown_outcomes + @outcomes WHERE model = @model",
            cancellationToken,
            ("model", model),
            ("outcomes", (long)outcomes)
        );

    public async Task<RetrainingState> GetStateAsync(
        string model,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read the state of continuous training",
            "SELECT state, unknown_outcomes FROM oml_retraining WHERE model = @model",
            ReadState,
            cancellationToken,
            ("model", model)
        )
            is [var state]
            ? state
            : new();

    public Task<RetrainingState> ChangeStateAsync(
        string model,
        Func<RetrainingState, RetrainingState> change,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "change the state of continuous training",
            async (connection, token) =>
            {
                var locked = await connection.QueryAsync(
                    "INSERT INTO oml_retraining (model, state, unknown_outcomes) VALUES (@model, '{}', 0) ON CONFLICT (model) DO UPDATE SET state = oml_retraining.state RETURNING state, unknown_outcomes",
                    ReadState,
                    token,
                    ("model", model)
                );
                var next = change(locked[0]);
                await connection.RunAsync(
                    "UPDATE oml_retraining SET state = @state WHERE model = @model",
                    token,
                    ("model", model),
                    ("state", DatabaseText.Json(next))
                );
                return next;
            },
            cancellationToken
        );

    private static RetrainingState ReadState(DbDataReader row)
    {
        var state = DatabaseText.Parse<RetrainingState>(row.GetString(0));
        return state with
        {
            Config = Upgrades.DocumentUpgrade.OfTraining(state.Config),
            UnknownOutcomes = row.GetInt64(1),
        };
    }

    private static OutcomeRow ReadClaimed(DbDataReader row)
    {
        var prediction = new LoggedPrediction(
            row.GetString(0),
            (int)row.GetInt64(1),
            (int)row.GetInt64(2),
            "",
            DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(3)),
            DatabaseText.Parse<PredictedValue>(row.GetString(4))
        )
        {
            Inputs = row.GetString(5),
        };
        var truth = new GroundTruth(
            row.GetValue(6) as string,
            StoredNumbers.Parse(row.GetValue(7) as string)
        );
        return new(prediction, truth == default ? null : truth, IsRepeated: row.GetInt64(8) > 1);
    }

    /// <summary>Changes some rows in key order, as the writers of outcomes do, so that neither waits for the other in a cycle.</summary>
    private async Task<List<OutcomeRow>> UpdateAsync(
        DbConnection connection,
        string model,
        string assignments,
        string condition,
        IEnumerable<(string Id, long Row)> rows,
        Func<DbDataReader, OutcomeRow>? read,
        CancellationToken cancellationToken
    )
    {
        var keys = rows.OrderBy(row => row.Id, StringComparer.Ordinal)
            .ThenBy(row => row.Row)
            .ToArray();
        List<OutcomeRow> changed = [];
        if (keys.Length == 0)
            return changed;

        var returned = read is null
            ? ""
            : " RETURNING id, item, version, predicted_at, value, inputs, label, actual, claims";
        var update = new SqlStatement(
            $"UPDATE oml_quality_prediction SET {assignments} FROM @rows WHERE model = @model AND id = given.given_id AND item = given.given_item AND row_state < 2 AND {condition}{returned}",
            ("model", model)
        )
        {
            Rows =
            [
                ("given_id", Array.ConvertAll(keys, key => key.Id)),
                ("given_item", Array.ConvertAll(keys, key => key.Row)),
            ],
            OnRow = read is null ? null : row => changed.Add(read(row)),
            IsPlannedEachTime = true,
        };

        // Statistics lag behind a burst of outcomes. The planner then expects one row, and would scan all keys for each.
        if (database is PostgreSqlDatabase)
            await connection.RunAsync("SET LOCAL enable_nestloop = off", cancellationToken);

        await database.RunBatchAsync(connection, [update], cancellationToken);
        return changed;
    }
}
