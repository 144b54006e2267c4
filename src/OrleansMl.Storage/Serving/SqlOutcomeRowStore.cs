using System.Data.Common;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Tables;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Serving.Predictions;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlOutcomeRowStore(Database database, TimeProvider time) : IOutcomeRowStore
{
    private const int MaxGroupedKeys = 2_000;
    private const string StateColumns =
        "state, unknown_outcomes, ambiguous_outcomes, mismatched_outcomes";

    // Concurrent reports share one query, as they then share one commit.
    private readonly GroupedWrites<string, IReadOnlyList<KeyedReport>, KeyMatch?[]> _lookups = new(
        database,
        time,
        MaxGroupedKeys,
        async (model, getRequests, token) =>
        {
            var requests = getRequests();
            var matches = await PredictionSession.ReadAsync(
                database,
                "find predictions by key",
                model,
                session =>
                    KeyLookup.MatchAsync(session, [.. requests.SelectMany(reports => reports)]),
                token
            );
            return GroupResults.Split(matches, requests.Select(reports => reports.Count));
        }
    );

    public Task<KeyMatch?[]> FindByKeyAsync(
        string model,
        IReadOnlyList<KeyedReport> reports,
        CancellationToken cancellationToken
    ) => _lookups.WriteAsync(model, reports, reports.Count, cancellationToken);

    public Task<IReadOnlyList<KeyedPrediction>> FindCasesAsync(
        string model,
        IReadOnlyList<string> keys,
        CancellationToken cancellationToken
    ) =>
        PredictionSession.ReadAsync(
            database,
            "find cases by key",
            model,
            session => KeyLookup.FindCasesAsync(session, keys),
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
        var due = new RowFilter(RowKind.Open) { Before = before.ToUnixTimeMilliseconds() };
        var open = await PredictionSession.ReadAsync(
            database,
            "find predictions without outcomes",
            model,
            session => session.TakeAsync(due, DefaultOutcomes.RowsAtOnce, withInputs: false),
            cancellationToken
        );
        if (open.Count == 0)
            return 0;

        // Evaluators may need a grain's call, which must not happen under the lock.
        HashSet<int> versions = [.. open.Select(row => row.Request.Version)];
        var context = await createContext(versions);
        return await PredictionSession.ChangeAsync(
            database,
            "apply default outcomes",
            model,
            async session =>
            {
                await new DefaultOutcomes(session, context, due, versions).ApplyAsync(
                    outcome,
                    wait
                );
                return open.Count;
            },
            cancellationToken
        );
    }

    public Task<long> CountAsync(
        string model,
        PredictionRange range,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var kind =
            range.IsOpen ? RowKind.Open
            : range.KnownAfter is null ? RowKind.Joined
            : RowKind.Arrived;
        var filter = new RowFilter(kind)
        {
            From = range.From.ToUnixTimeMilliseconds(),
            Before = range.Before.ToUnixTimeMilliseconds(),
            KnownAfter = range.KnownAfter?.ToUnixTimeMilliseconds(),
            KnownBy = range.IsOpen ? null : range.KnownBy?.ToUnixTimeMilliseconds(),
        };
        return PredictionSession.ReadAsync(
            database,
            "count outcomes",
            model,
            session => session.CountAsync(filter, limit),
            cancellationToken
        );
    }

    // A later report does not reopen such a row. Alone, it would be a selection.
    public Task<int> LeaveOutAsync(
        string model,
        DateTimeOffset from,
        DateTimeOffset before,
        bool onlyWithoutKey,
        CancellationToken cancellationToken
    ) =>
        PredictionSession.ChangeAllAsync(
            database,
            "leave predictions out of training",
            model,
            new(onlyWithoutKey ? RowKind.Open : RowKind.Unclaimed)
            {
                From = from.ToUnixTimeMilliseconds(),
                Before = before.ToUnixTimeMilliseconds(),
                LacksKey = onlyWithoutKey,
            },
            row => row.State = row.State with { Stage = RowStage.Untracked },
            cancellationToken
        );

    public async Task<IReadOnlyList<OutcomeRow>> ClaimAsync(
        string model,
        DateTimeOffset before,
        DateTimeOffset knownBy,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var mature = new RowFilter(RowKind.Claimable)
        {
            Before = before.ToUnixTimeMilliseconds(),
            KnownBy = knownBy.ToUnixTimeMilliseconds(),
        };
        var claimed = await PredictionSession.ChangeAsync(
            database,
            "claim outcomes",
            model,
            async session =>
            {
                var rows = await session.TakeAsync(
                    new(RowKind.ClaimedBefore),
                    limit,
                    withInputs: true
                );
                rows.AddRange(
                    await session.TakeAsync(mature, limit - rows.Count, withInputs: true)
                );
                foreach (var row in rows)
                    row.State = row.State with
                    {
                        Stage = RowStage.Claimed,
                        Claims = Math.Min(2, row.State.Claims + 1),
                    };
                return rows;
            },
            cancellationToken
        );
        return
        [
            .. claimed
                .OrderBy(row => row.Request.At)
                .ThenBy(row => row.Request.Id, StringComparer.Ordinal)
                .ThenBy(row => row.Row)
                .Select(row => row.ToOutcomeRow()),
        ];
    }

    public Task CompleteAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        CancellationToken cancellationToken
    ) => CollectAsync(model, rows, keepsClaims: true, cancellationToken);

    // No other collected outcome is without a claim.
    public Task SetAsideAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        CancellationToken cancellationToken
    ) => CollectAsync(model, rows, keepsClaims: false, cancellationToken);

    // A dataset may have such a row from before its correction, so it counts as claimed before.
    public Task ReopenAsync(string model, CancellationToken cancellationToken) =>
        PredictionSession.ChangeAllAsync(
            database,
            "reopen outcomes",
            model,
            new(RowKind.SetAside),
            row => row.State = row.State with { Stage = RowStage.Pending, Claims = 1 },
            cancellationToken
        );

    private Task<bool> CollectAsync(
        string model,
        IReadOnlyList<OutcomeRow> rows,
        bool keepsClaims,
        CancellationToken cancellationToken
    ) =>
        PredictionSession.ChangeAsync(
            database,
            "mark outcomes as collected",
            model,
            async session =>
            {
                var found = await session.FindAsync(
                    rows.Select(row => (row.Prediction.Id, row.Prediction.Row))
                );
                foreach (var row in found.Values.Where(row => row.State.Stage is RowStage.Claimed))
                    row.State = row.State with
                    {
                        Stage = RowStage.Collected,
                        Claims = keepsClaims ? row.State.Claims : 0,
                    };
                return true;
            },
            cancellationToken
        );

    public Task ForgetUnreportedAsync(
        string model,
        DateTimeOffset before,
        CancellationToken cancellationToken
    ) =>
        PredictionSession.ChangeAllAsync(
            database,
            "delete predictions",
            model,
            new(RowKind.Open) { Before = before.ToUnixTimeMilliseconds() },
            row => row.IsDeleted = true,
            cancellationToken
        );

    public Task CountAmbiguousAsync(
        string model,
        int outcomes,
        CancellationToken cancellationToken
    ) =>
        database.RunGroupedAsync(
            "count ambiguous outcomes",
            "UPDATE oml_retraining SET ambiguous_outcomes = ambiguous_outcomes + @outcomes WHERE model = @model",
            cancellationToken,
            ("model", model),
            ("outcomes", (long)outcomes)
        );

    public Task CountMismatchedAsync(
        string model,
        int outcomes,
        CancellationToken cancellationToken
    ) =>
        database.RunGroupedAsync(
            "count mismatched outcomes",
            "UPDATE oml_retraining SET mismatched_outcomes = mismatched_outcomes + @outcomes WHERE model = @model",
            cancellationToken,
            ("model", model),
            ("outcomes", (long)outcomes)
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
            $"SELECT {StateColumns} FROM oml_retraining WHERE model = @model",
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
                    $"INSERT INTO oml_retraining (model, state, unknown_outcomes) VALUES (@model, '{{}}', 0) ON CONFLICT (model) DO UPDATE SET state = oml_retraining.state RETURNING {StateColumns}",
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
            AmbiguousOutcomes = row.GetInt64(2),
            MismatchedOutcomes = row.GetInt64(3),
        };
    }
}
