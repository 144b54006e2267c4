using System.Data.Common;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving;

/// <summary>
/// Writes a model's predictions and outcomes in one transaction. Whichever of the two arrives first creates the row, and the other joins
/// it. Both are upserts in key order, so they cannot deadlock, and their plans do not depend on the table's statistics.
/// </summary>
internal sealed class PredictionRows(
    Database database,
    DbConnection connection,
    JoinContext context
)
{
    private const string Row = "model = @model AND id = @id AND item = @item";
    private const string Columns =
        "id, item, version, reference, predicted_at, value, label, actual, query_name, window_begin, window_seconds, in_sums";
    private const int ValueColumn = 5;
    private const int RowStateColumn = 12;

    // A row with a new outcome awaits a cycle of continuous training, if its model has that.
    private const string Reopen = "row_state = CASE WHEN kept.row_state IS NOT NULL THEN 0 END";
    private const string JoinOnConflict =
        "ON CONFLICT (model, id, item) DO UPDATE SET joined = 1, in_sums = 1, window_begin = @begin, window_seconds = @seconds";

    private const string UpsertPredictions = $"""
        INSERT INTO oml_quality_prediction AS kept (model, joined, id, item, version, reference, predicted_at, value, inputs, row_key, row_state)
        SELECT @model, 0, given.* FROM @rows WHERE true
        {JoinOnConflict}, version = excluded.version, reference = excluded.reference, predicted_at = excluded.predicted_at, value = excluded.value,
            inputs = excluded.inputs, row_key = excluded.row_key, row_state = excluded.row_state
        WHERE kept.value IS NULL
        RETURNING joined, id, item, label, actual, query_name
        """;

    private const string UpsertOutcomes = $"""
        INSERT INTO oml_quality_prediction AS kept (model, joined, reference, id, item, version, predicted_at, label, actual, query_name)
        SELECT @model, 0, '', given.* FROM @rows WHERE true
        {JoinOnConflict}, label = excluded.label, actual = excluded.actual, query_name = excluded.query_name, {Reopen}
        WHERE kept.joined = 0 AND kept.value IS NOT NULL
        RETURNING {Columns}, row_state
        """;

    private static readonly Comparer<(string Id, int Row)> KeyOrder = Comparer<(
        string Id,
        int Row
    )>.Create(
        (a, b) =>
            string.CompareOrdinal(a.Id, b.Id) is not 0 and var order
                ? order
                : a.Row.CompareTo(b.Row)
    );

    private (string, object?)[] Scope =>
        [
            ("model", context.Model),
            ("begin", context.Window.Begin),
            ("seconds", (long)context.Window.Seconds),
        ];

    /// <summary>Stores predictions, and returns how many of them were joined with an outcome that arrived first.</summary>
    public async Task<int> AddAsync(
        IReadOnlyList<LoggedPrediction> predictions,
        CancellationToken cancellationToken
    )
    {
        // A scoring job that repeats a batch sends its rows again, but an upsert may change a row only once.
        Dictionary<(string Id, int Row), LoggedPrediction> byKey = new(predictions.Count);
        foreach (var prediction in predictions)
            byKey.TryAdd((prediction.Id, prediction.Row), prediction);
        var rows = byKey.Values.OrderBy(row => (row.Id, row.Row), KeyOrder).ToArray();

        List<JoinedRow> claimed = [];
        List<LoggedPrediction> stored = new(rows.Length);
        var upsert = new SqlStatement(UpsertPredictions, Scope)
        {
            Rows =
            [
                ("id", Array.ConvertAll(rows, row => row.Id)),
                ("item", Array.ConvertAll(rows, row => row.Row)),
                ("version", Array.ConvertAll(rows, row => row.Version)),
                ("reference", Array.ConvertAll(rows, row => row.Reference)),
                ("predicted_at", Array.ConvertAll(rows, row => row.At.ToUnixTimeMilliseconds())),
                ("value", Array.ConvertAll(rows, row => DatabaseText.Json(row.Value))),
                ("inputs", Array.ConvertAll(rows, row => row.Inputs)),
                ("row_key", Array.ConvertAll(rows, row => row.Key)),
                ("row_state", Array.ConvertAll(rows, row => row.Inputs is null ? null : (long?)0)),
            ],
            OnRow = row =>
            {
                var prediction = byKey[(row.GetString(1), (int)row.GetInt64(2))];
                stored.Add(prediction);
                if (row.GetInt64(0) != 0)
                    claimed.Add(
                        new JoinedRow(prediction, ReadOutcome(prediction, row, 3), context.Window)
                    );
            },
        };
        await database.RunBatchAsync(connection, [upsert], cancellationToken);

        var joined = await KeepScorableAsync(claimed, cancellationToken);
        await CountAsync(
            AsNew(joined),
            QualityChange.OfPredictions(stored, context.Window.Seconds),
            cancellationToken
        );
        return joined.Count;
    }

    /// <summary>Joins the outcomes of several requests, with the results that they would have had one after the other.</summary>
    public async Task<JoinStatus[][]> JoinAsync(
        IReadOnlyList<JoinRequest> requests,
        CancellationToken cancellationToken
    )
    {
        var byRequest = requests
            .Select(request => request.Outcomes.Select(outcome => new Report(outcome)).ToList())
            .ToList();

        // An upsert may change a row only once, so a row's further outcomes take further passes.
        var passes = byRequest
            .SelectMany(reports => reports)
            .GroupBy(report => report.Key)
            .OrderBy(same => same.Key, KeyOrder)
            .SelectMany(same => same.Index())
            .GroupBy(each => each.Index, each => each.Item);
        List<JoinedRow> joined = [];
        foreach (var pass in passes)
            joined.AddRange(await JoinDistinctAsync([.. pass], cancellationToken));
        await CountAsync(AsNew(joined), [], cancellationToken);
        return [.. byRequest.Select(reports => reports.Select(report => report.Status).ToArray())];
    }

    /// <summary>Applies outcomes that may replace earlier ones. Of several for one row, the last counts.</summary>
    public async Task<JoinStatus[]> ReviseAsync(
        IReadOnlyList<GroundTruthOutcome> outcomes,
        CancellationToken cancellationToken
    )
    {
        var statuses = new JoinStatus[outcomes.Count];
        List<(JoinedRow Before, JoinedRow After)> changed = [];
        foreach (
            var (index, outcome) in outcomes
                .Index()
                .Reverse()
                .DistinctBy(each => (each.Item.Id, each.Item.Row))
                .OrderBy(each => (each.Item.Id, each.Item.Row), KeyOrder)
        )
        {
            var locked = await connection.QueryAsync(
                $"UPDATE oml_quality_prediction SET joined = joined WHERE {Row} RETURNING {Columns}, joined, is_default",
                row => new OutcomeRevision(
                    row.IsDBNull(ValueColumn) ? null : ReadRow(row),
                    row.GetInt64(12),
                    IsDefault: !row.IsDBNull(13)
                ),
                cancellationToken,
                Key(outcome.Id, outcome.Row)
            );
            if (locked is not [var stored])
            {
                statuses[index] = JoinStatus.Unknown;
                continue;
            }

            (statuses[index], var after) = stored.Apply(outcome, context);
            if (statuses[index] is JoinStatus.Repeated)
                continue;

            await ReplaceAsync(outcome, after, cancellationToken);
            if (after is not null && (stored.Row!.Outcome ?? after.Outcome) is not null)
                changed.Add((stored.Row, after));
        }

        await CountAsync(changed, [], cancellationToken);
        return statuses;
    }

    private static List<(JoinedRow Before, JoinedRow After)> AsNew(List<JoinedRow> joined) =>
        joined.ConvertAll(row => (row.WithoutOutcome(), row));

    /// <param name="after">The row with the outcome; null if its prediction has yet to be stored.</param>
    private Task<int> ReplaceAsync(
        GroundTruthOutcome outcome,
        JoinedRow? after,
        CancellationToken cancellationToken
    )
    {
        var counted = after switch
        {
            null => "",
            { Outcome: null } =>
                $", joined = {OutcomeRevision.Unobservable}, in_sums = NULL, window_begin = NULL, window_seconds = NULL",
            _ =>
                $", joined = 1, in_sums = {(after.IsInPredictionWindow ? "1" : "NULL")}, window_begin = @begin, window_seconds = @seconds",
        };
        return connection.RunAsync(
            $"UPDATE oml_quality_prediction AS kept SET label = @label, actual = @actual, query_name = @query, is_default = NULL, {Reopen}{counted} WHERE {Row}",
            cancellationToken,
            [
                .. Key(outcome.Id, outcome.Row),
                ("label", outcome.Label),
                ("actual", StoredNumbers.Format(outcome.Actual)),
                ("query", outcome.Query),
                ("begin", after?.Window?.Begin ?? 0),
                ("seconds", (long)(after?.Window?.Seconds ?? 0)),
            ]
        );
    }

    private async Task<List<JoinedRow>> JoinDistinctAsync(
        Report[] reports,
        CancellationToken cancellationToken
    )
    {
        var byKey = reports.ToDictionary(report => report.Key);
        var rows = Array.ConvertAll(reports, report => report.Outcome);
        List<Report> early = [];
        List<JoinedRow> claimed = [];
        var upsert = new SqlStatement(UpsertOutcomes, Scope)
        {
            Rows =
            [
                ("id", Array.ConvertAll(rows, row => row.Id)),
                ("item", Array.ConvertAll(rows, row => row.Row)),
                ("version", Array.ConvertAll(rows, row => row.Version)),
                ("predicted_at", Array.ConvertAll(rows, row => row.At.ToUnixTimeMilliseconds())),
                ("label", Array.ConvertAll(rows, row => row.Label)),
                ("actual", Array.ConvertAll(rows, row => StoredNumbers.Format(row.Actual))),
                ("query_name", Array.ConvertAll(rows, row => row.Query)),
            ],
            OnRow = row =>
            {
                var report = byKey[(row.GetString(0), (int)row.GetInt64(1))];
                report.Status = JoinStatus.Unknown;
                report.LacksInputs = context.ExpectsInputs && row.IsDBNull(RowStateColumn);
                if (row.IsDBNull(ValueColumn))
                    early.Add(report);
                else
                    claimed.Add(ReadRow(row));
            },
        };
        await database.RunBatchAsync(connection, [upsert], cancellationToken);
        await KeepExpectedAsync(early, cancellationToken);

        var joined = await KeepScorableAsync(claimed, cancellationToken);
        foreach (var report in joined.Select(row => byKey[(row.Prediction.Id, row.Prediction.Row)]))
            report.Status = report.LacksInputs ? JoinStatus.WithoutInputs : JoinStatus.Joined;

        return joined;
    }

    /// <summary>Keeps the outcomes whose prediction will arrive, and deletes the others.</summary>
    private async Task KeepExpectedAsync(List<Report> early, CancellationToken cancellationToken)
    {
        List<(string, object?)[]> unknown = [];
        foreach (var report in early)
        {
            if (report.Outcome.IsEarly)
                report.Status = JoinStatus.Joined;
            else
                unknown.Add(Key(report.Key.Id, report.Key.Row));
        }

        if (unknown.Count > 0)
            await connection.RunManyAsync(
                $"DELETE FROM oml_quality_prediction WHERE {Row}",
                unknown,
                cancellationToken
            );
    }

    /// <summary>Returns the rows that can be scored, and frees the others for a valid outcome.</summary>
    private async Task<List<JoinedRow>> KeepScorableAsync(
        List<JoinedRow> claimed,
        CancellationToken cancellationToken
    )
    {
        var scorable = claimed.ToLookup(row =>
            row.Score(context.Evaluators[row.Prediction.Version]) is not null
        );
        if (scorable.Contains(false))
            await connection.RunManyAsync(
                $"UPDATE oml_quality_prediction SET joined = 0, in_sums = NULL, label = NULL, actual = NULL, query_name = NULL, window_begin = NULL, window_seconds = NULL WHERE {Row}",
                [.. scorable[false].Select(row => Key(row.Prediction.Id, row.Prediction.Row))],
                cancellationToken
            );
        return [.. scorable[true]];
    }

    private async Task CountAsync(
        List<(JoinedRow Before, JoinedRow After)> changed,
        IEnumerable<QualityChange> others,
        CancellationToken cancellationToken
    )
    {
        // Experiments are locked before all other statistics, and in a fixed order, to avoid deadlocks.
        List<QualityChange> changes = [.. others];
        foreach (
            var arm in changed
                .GroupBy(row => (row.After.Prediction.Experiment, row.After.Prediction.Version))
                .OrderBy(arm => arm.Key)
        )
        {
            // This lock comes before the other rows of a unit are read, so concurrent writers add their parts one after the other.
            var experiment = QualitySumsRow.Of(
                context.Model,
                SumsKey.OfExperiment(arm.Key.Experiment, arm.Key.Version)
            );
            var sums = await experiment.LockAsync(connection, cancellationToken);
            var evaluator = context.Evaluators[arm.Key.Version];
            // Independent rows are summed together, except in a canary, whose test needs the sums of each request.
            foreach (
                var unit in arm.GroupBy(row =>
                    evaluator.Unit is EvaluationUnit.Row && row.After.Prediction.CanaryStep is null
                        ? ""
                        : row.After.Prediction.ForecastUnit ?? row.After.Prediction.Id
                )
            )
            {
                var own = unit.ToList();
                var stored =
                    evaluator.Unit is EvaluationUnit.Row
                        ? []
                        : await ReadUnitAsync(own, cancellationToken);
                foreach (var change in QualityChange.Of(evaluator, stored, own))
                {
                    if (change.Key.Kind is SumsKind.Experiment)
                        change.ApplyTo(sums);
                    else
                        changes.Add(change);
                }
            }
            await experiment.WriteAsync(connection, sums, cancellationToken);
        }
        await QualitySumsRow.ApplyAsync(connection, context.Model, changes, cancellationToken);
    }

    /// <summary>Reads the other rows of a request or forecast. New rows that repeat a forecast are taken out of the list, and count nowhere.</summary>
    private async Task<List<JoinedRow>> ReadUnitAsync(
        List<(JoinedRow Before, JoinedRow After)> changed,
        CancellationToken cancellationToken
    )
    {
        var first = changed[0].After.Prediction;
        var stored = await connection.QueryAsync(
            $"SELECT {Columns} FROM oml_quality_prediction WHERE model = @model AND {(first.ForecastUnit is null ? "id" : "forecast_unit")} = @unit AND value IS NOT NULL ORDER BY id, item",
            ReadRow,
            cancellationToken,
            ("model", context.Model),
            ("unit", first.ForecastUnit ?? first.Id)
        );
        if (first.ForecastUnit is not { } unit)
            return stored;

        var repeated = QualityChange.RemoveRepeats(stored, changed);
        if (repeated.Count > 0)
            await connection.RunManyAsync(
                $"UPDATE oml_quality_prediction SET window_begin = NULL, window_seconds = NULL WHERE {Row}",
                [.. repeated.Select(row => Key(row.Id, row.Row))],
                cancellationToken
            );
        if (changed.Count > 0)
            await connection.RunManyAsync(
                $"UPDATE oml_quality_prediction SET forecast_unit = @unit WHERE {Row}",
                [
                    .. changed.Select(row =>
                        Key(row.After.Prediction.Id, row.After.Prediction.Row)
                            .Append(("unit", unit))
                            .ToArray()
                    ),
                ],
                cancellationToken
            );
        return stored;
    }

    private static JoinedRow ReadRow(DbDataReader row)
    {
        var prediction = new LoggedPrediction(
            row.GetString(0),
            (int)row.GetInt64(1),
            (int)row.GetInt64(2),
            row.GetString(3),
            DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(4)),
            DatabaseText.Parse<PredictedValue>(row.GetString(ValueColumn))
        );
        if (row.IsDBNull(9))
            return new JoinedRow(prediction, Outcome: null, Window: null);

        return new JoinedRow(
            prediction,
            ReadOutcome(prediction, row, 6),
            new QualityPeriod(row.GetInt64(9), (int)row.GetInt64(10))
        )
        {
            IsInPredictionWindow = !row.IsDBNull(11),
        };
    }

    private static GroundTruthOutcome ReadOutcome(
        LoggedPrediction prediction,
        DbDataReader row,
        int labelColumn
    ) =>
        new(
            prediction.Id,
            prediction.Row,
            prediction.Version,
            prediction.At,
            Text(row, labelColumn),
            StoredNumbers.Parse(Text(row, labelColumn + 1))
        )
        {
            Query = Text(row, labelColumn + 2),
        };

    private (string, object?)[] Key(string id, int row) =>
        [("model", context.Model), ("id", id), ("item", (long)row)];

    private static string? Text(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : row.GetString(column);

    private sealed record Report(GroundTruthOutcome Outcome)
    {
        public (string Id, int Row) Key => (Outcome.Id, Outcome.Row);

        // The upsert does not return a row that already has an outcome.
        public JoinStatus Status { get; set; } = JoinStatus.Repeated;

        public bool LacksInputs { get; set; }
    }
}
