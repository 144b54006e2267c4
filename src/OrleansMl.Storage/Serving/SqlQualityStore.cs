using System.Data.Common;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <inheritdoc/>
internal sealed class SqlQualityStore(Database database) : IQualityStore
{
    private const string Row = "model = @model AND id = @id AND item = @item";
    private const string SelectRows =
        "SELECT id, item, version, reference, predicted_at, value, label, actual, query_name, window_begin, window_seconds FROM oml_quality_prediction";
    private const string SetJoined = "joined = 1, window_begin = @begin, window_seconds = @seconds";

    public Task<int> AddAsync(
        JoinContext context,
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "store predictions",
            async (connection, token) =>
            {
                // Write in a fixed order to avoid deadlocks.
                var ordered = predictions
                    .OrderBy(p => p.Id, StringComparer.Ordinal)
                    .ThenBy(p => p.Row)
                    .ToList();
                var added = await connection.RunManyAsync(
                    "INSERT INTO oml_quality_prediction (model, id, item, version, reference, predicted_at, value, label, actual, joined) VALUES (@model, @id, @item, @version, @reference, @at, @value, NULL, NULL, 0) ON CONFLICT (model, id, item) DO NOTHING",
                    [.. ordered.Select(p => Parameters(context.Model, p))],
                    token
                );
                if (added == ordered.Count)
                    return 0;

                List<JoinedRow> joined = [];
                foreach (var prediction in ordered)
                {
                    // The ground truth arrived first, so the row has no prediction yet.
                    var claimed = await connection.RunAsync(
                        $"UPDATE oml_quality_prediction SET value = @value, version = @version, reference = @reference, predicted_at = @at, {SetJoined} WHERE {Row} AND value IS NULL",
                        token,
                        [.. Parameters(context.Model, prediction), .. Parameters(context.Window)]
                    );
                    if (
                        claimed > 0
                        && await ReadClaimedAsync(
                            connection,
                            context,
                            prediction.Id,
                            prediction.Row,
                            token
                        )
                            is { } row
                    )
                        joined.Add(row);
                }
                await CountJoinedAsync(connection, context, joined, token);
                return joined.Count;
            },
            cancellationToken
        );

    public Task<JoinResult> JoinAsync(
        JoinContext context,
        IReadOnlyList<GroundTruthOutcome> outcomes,
        DateTimeOffset young,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "join outcomes",
            async (connection, token) =>
            {
                var early = 0;
                var repeated = 0;
                List<JoinedRow> joined = [];
                foreach (
                    var outcome in outcomes
                        .OrderBy(o => o.Id, StringComparer.Ordinal)
                        .ThenBy(o => o.Row)
                )
                {
                    if (
                        outcome.At >= young
                        && await TryKeepAsync(connection, context.Model, outcome, token)
                    )
                    {
                        early++;
                        continue;
                    }

                    var key = Key(context.Model, outcome.Id, outcome.Row);
                    // The first statement that finds the row locks it to the end of the transaction.
                    var claimed = await connection.RunAsync(
                        $"UPDATE oml_quality_prediction SET {SetJoined}, label = @label, actual = @actual, query_name = @query WHERE {Row} AND joined = 0 AND value IS NOT NULL",
                        token,
                        [.. key, .. Parameters(outcome), .. Parameters(context.Window)]
                    );
                    if (claimed > 0)
                    {
                        if (
                            await ReadClaimedAsync(
                                connection,
                                context,
                                outcome.Id,
                                outcome.Row,
                                token
                            ) is
                            { } row
                        )
                            joined.Add(row);
                    }
                    else if (
                        await connection.ScalarAsync(
                            $"SELECT 1 FROM oml_quality_prediction WHERE {Row}",
                            token,
                            key
                        )
                        is not null
                    )
                        repeated++;
                }

                await CountJoinedAsync(connection, context, joined, token);
                return new JoinResult
                {
                    Joined = joined.Count + early,
                    Repeated = repeated,
                    Unknown = outcomes.Count - joined.Count - early - repeated,
                };
            },
            cancellationToken
        );

    public Task CountAsync(
        string model,
        QualityWindow window,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "count outcomes",
            async (connection, token) =>
            {
                var row = QualitySumsRow.OfWindow(
                    model,
                    new QualityPeriod(window.Begin, window.Seconds),
                    window.Version,
                    window.Reference
                );
                var sums = await row.LockAsync(connection, token);
                sums.Add(window.Tally);
                return await row.WriteAsync(connection, sums, token);
            },
            cancellationToken
        );

    public async Task<IReadOnlyDictionary<int, MetricSums>> ReadExperimentAsync(
        string model,
        long experiment,
        CancellationToken cancellationToken
    )
    {
        var versions = await database.QueryAsync(
            "read quality metrics",
            "SELECT version, tally FROM oml_quality_experiment WHERE model = @model AND experiment = @experiment",
            row =>
                KeyValuePair.Create((int)row.GetInt64(0), QualitySumsRow.Parse(row.GetString(1))),
            cancellationToken,
            ("model", model),
            ("experiment", experiment)
        );
        return versions.ToDictionary();
    }

    public async Task<IReadOnlyList<QualityWindow>> ReadAsync(
        string model,
        long from,
        int seconds,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read quality metrics",
            "SELECT version, reference, window_begin, tally FROM oml_quality_window WHERE model = @model AND window_seconds = @seconds AND window_begin >= @begin ORDER BY window_begin, version, reference",
            row => new QualityWindow(
                (int)row.GetInt64(0),
                row.GetString(1),
                row.GetInt64(2),
                seconds,
                QualitySumsRow.Parse(row.GetString(3))
            ),
            cancellationToken,
            ("model", model),
            ("seconds", (long)seconds),
            ("begin", from)
        );

    public Task ForgetAsync(
        string model,
        DateTimeOffset before,
        int keep,
        long windowsBefore,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete predictions",
            async (connection, token) =>
            {
                var newest = await connection.ScalarAsync(
                    "SELECT predicted_at FROM oml_quality_prediction WHERE model = @model ORDER BY predicted_at DESC LIMIT 1 OFFSET @keep",
                    token,
                    ("model", model),
                    ("keep", (long)keep)
                );
                var gone = await connection.RunAsync(
                    "DELETE FROM oml_quality_prediction WHERE model = @model AND predicted_at < @before",
                    token,
                    ("model", model),
                    (
                        "before",
                        Math.Max(
                            before.ToUnixTimeMilliseconds(),
                            newest is null ? long.MinValue : (long)newest + 1
                        )
                    )
                );
                return gone
                    + await connection.RunAsync(
                        "DELETE FROM oml_quality_window WHERE model = @model AND window_begin < @begin",
                        token,
                        ("model", model),
                        ("begin", windowsBefore)
                    );
            },
            cancellationToken
        );

    /// <summary>Stores an outcome whose prediction is not yet written. Returns false if the row exists, or if its request was written without it.</summary>
    private static async Task<bool> TryKeepAsync(
        DbConnection connection,
        string model,
        GroundTruthOutcome outcome,
        CancellationToken cancellationToken
    ) =>
        await connection.RunAsync(
            "INSERT INTO oml_quality_prediction (model, id, item, version, reference, predicted_at, value, label, actual, joined, query_name) SELECT @model, @id, @item, @version, '', @at, NULL, @label, @actual, 0, @query WHERE NOT EXISTS (SELECT 1 FROM oml_quality_prediction WHERE model = @model AND id = @id AND item = 0 AND value IS NOT NULL) ON CONFLICT (model, id, item) DO NOTHING",
            cancellationToken,
            [
                .. Key(model, outcome.Id, outcome.Row),
                ("version", (long)outcome.Version),
                ("at", outcome.At.ToUnixTimeMilliseconds()),
                .. Parameters(outcome),
            ]
        ) > 0;

    /// <summary>Reads a row that this transaction has joined. If it cannot be scored, frees it for a valid outcome and returns null.</summary>
    private static async Task<JoinedRow?> ReadClaimedAsync(
        DbConnection connection,
        JoinContext context,
        string id,
        int item,
        CancellationToken cancellationToken
    )
    {
        var key = Key(context.Model, id, item);
        var row = (
            await connection.QueryAsync(
                $"{SelectRows} WHERE {Row}",
                ReadRow,
                cancellationToken,
                key
            )
        ).Single();
        if (row.Score(context.Evaluators[row.Prediction.Version]) is not null)
            return row;

        await connection.RunAsync(
            $"UPDATE oml_quality_prediction SET joined = 0, label = NULL, actual = NULL, query_name = NULL, window_begin = NULL, window_seconds = NULL WHERE {Row}",
            cancellationToken,
            key
        );
        return null;
    }

    private static async Task CountJoinedAsync(
        DbConnection connection,
        JoinContext context,
        List<JoinedRow> joined,
        CancellationToken cancellationToken
    )
    {
        // Experiments are locked before windows, each in a fixed order, to avoid deadlocks.
        List<QualityChange> changes = [];
        foreach (
            var arm in joined
                .GroupBy(row => (row.Prediction.Experiment, row.Prediction.Version))
                .OrderBy(arm => arm.Key)
        )
        {
            // This lock comes before the other rows of a query are read, so concurrent writers add their parts one after the other.
            var experiment = QualitySumsRow.OfExperiment(
                context.Model,
                arm.Key.Experiment,
                arm.Key.Version
            );
            var sums = await experiment.LockAsync(connection, cancellationToken);
            var evaluator = context.Evaluators[arm.Key.Version];
            foreach (var request in arm.GroupBy(row => row.Prediction.Id))
            {
                var rows = QualityChange.NeedsWholeRequest(evaluator)
                    ? await connection.QueryAsync(
                        $"{SelectRows} WHERE model = @model AND id = @id AND value IS NOT NULL ORDER BY item",
                        ReadRow,
                        cancellationToken,
                        ("model", context.Model),
                        ("id", request.Key)
                    )
                    : [.. request];
                foreach (var change in QualityChange.Of(evaluator, rows, request))
                {
                    if (change.Window is null)
                        change.ApplyTo(sums);
                    else
                        changes.Add(change);
                }
            }
            await experiment.WriteAsync(connection, sums, cancellationToken);
        }

        foreach (
            var same in changes
                .GroupBy(change => (Window: change.Window!, change.Version, change.Reference))
                .OrderBy(same => (same.Key.Window.Begin, same.Key.Window.Seconds, same.Key.Version))
                .ThenBy(same => same.Key.Reference, StringComparer.Ordinal)
        )
        {
            var window = QualitySumsRow.OfWindow(
                context.Model,
                same.Key.Window,
                same.Key.Version,
                same.Key.Reference
            );
            var sums = await window.LockAsync(connection, cancellationToken);
            foreach (var change in same)
                change.ApplyTo(sums);
            await window.WriteAsync(connection, sums, cancellationToken);
        }
    }

    private static JoinedRow ReadRow(DbDataReader row)
    {
        var prediction = new LoggedPrediction(
            row.GetString(0),
            (int)row.GetInt64(1),
            (int)row.GetInt64(2),
            row.GetString(3),
            DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(4)),
            DatabaseText.Parse<PredictedValue>(row.GetString(5))
        );
        if (row.IsDBNull(9))
            return new JoinedRow(prediction, Outcome: null, Window: null);

        var outcome = new GroundTruthOutcome(
            prediction.Id,
            prediction.Row,
            prediction.Version,
            prediction.At,
            Text(row, 6),
            Number(Text(row, 7))
        )
        {
            Query = Text(row, 8),
        };
        return new JoinedRow(
            prediction,
            outcome,
            new QualityPeriod(row.GetInt64(9), (int)row.GetInt64(10))
        );
    }

    private static (string, object?)[] Parameters(QualityPeriod window) =>
        [("begin", window.Begin), ("seconds", (long)window.Seconds)];

    private static (string, object?)[] Parameters(GroundTruthOutcome outcome) =>
        [("label", outcome.Label), ("actual", Text(outcome.Actual)), ("query", outcome.Query)];

    private static (string, object?)[] Key(string model, string id, int row) =>
        [("model", model), ("id", id), ("item", (long)row)];

    private static (string, object?)[] Parameters(string model, LoggedPrediction prediction) =>
        [
            .. Key(model, prediction.Id, prediction.Row),
            ("version", (long)prediction.Version),
            ("reference", prediction.Reference),
            ("at", prediction.At.ToUnixTimeMilliseconds()),
            ("value", DatabaseText.Json(prediction.Value)),
        ];

    private static string? Text(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : row.GetString(column);

    private static string? Text(double? number) => number?.ToString("R");

    private static double? Number(string? text) => text is null ? null : double.Parse(text);
}
