using System.Data.Common;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>
/// The table in which releases up to 0.8.0 stored one row per prediction. New predictions go there while such silos may run, and
/// <see cref="PredictionMigration"/> empties it afterwards. It only translates rows, so the rules are the same as for blocks.
/// </summary>
/// <param name="locksRows">Whether rows are read in order to change them. Those silos lock rows, not streams.</param>
internal sealed class EarlierRows(SqlBatches sql, string model, bool locksRows)
{
    public const string Table = "oml_quality_prediction";

    public const string Columns =
        "id, item, version, reference, predicted_at, value, inputs, row_key, joined, row_state, claims, is_default, label, actual, query_name, known_at, window_begin, window_seconds, in_sums, forecast_unit";

    // A row without a value is an outcome whose prediction one of those silos has yet to store.
    private const string Stored = $"FROM {Table} WHERE model = @model AND value IS NOT NULL";

    private readonly Dictionary<(string, int), PredictionRecord> _read = [];

    private string Lock => locksRows ? sql.Database.LockRow("") : "";

    public static PredictionRecord Read(DbDataReader row)
    {
        var outcome = (RowOutcome)row.GetInt64(8);
        var state = new RowState(
            row.GetValue(9) is long stage ? (RowStage)stage : RowStage.Untracked
        )
        {
            Outcome = outcome,
            Claims = (int)Math.Min(2, row.GetValue(10) as long? ?? 0),
            IsDefault = !row.IsDBNull(11),
            Label = row.GetValue(12) as string,
            Actual = StoredNumbers.Parse(row.GetValue(13) as string),
            Query = row.GetValue(14) as string,
            KnownAt = row.GetValue(15) as long?,
            Window = row.IsDBNull(16) ? null : new(row.GetInt64(16), (int)row.GetInt64(17)),
            IsInPredictionWindow = !row.IsDBNull(18),
            IsInSharedUnit = !row.IsDBNull(19),
        };
        return PredictionRecord.Of(
            RequestHeader.Of(
                row.GetString(0),
                (int)row.GetInt64(2),
                row.GetString(3),
                row.GetInt64(4)
            ),
            (int)row.GetInt64(1),
            row.GetValue(5) is string value ? DatabaseText.Parse<PredictedValue>(value) : new(),
            new(row.GetValue(6) as string, row.GetValue(7) as string),
            state
        );
    }

    /// <summary>Returns a statement that finds out whether the model has such rows.</summary>
    public SqlStatement Probe(Action<bool> onResult) =>
        new($"SELECT min(predicted_at) FROM {Table} WHERE model = @model", ("model", model))
        {
            OnRow = row => onResult(!row.IsDBNull(0)),
        };

    public Task<List<PredictionRecord>> FindAsync(IEnumerable<(string Id, int Row)> rows) =>
        FindEachAsync("id = given.given_id AND item = given.given_item", Identify(rows));

    /// <summary>Returns the rows that have one of some values in an indexed column.</summary>
    public Task<List<PredictionRecord>> FindAsync(string column, IEnumerable<string> values) =>
        FindEachAsync(
            $"{column} = given.wanted",
            [("wanted", values.Distinct().Order(StringComparer.Ordinal).ToArray())]
        );

    public Task<List<PredictionRecord>> TakeAsync(
        RowFilter filter,
        int limit,
        bool isNewestFirst
    ) =>
        sql.QueryAsync(
            Select(
                $"SELECT {Columns} {Stored} AND {Where(filter)} ORDER BY predicted_at {(isNewestFirst ? "DESC" : "ASC")}, id, item LIMIT @limit{Lock}",
                filter,
                limit
            ),
            ReadOnce
        );

    public async Task<long> CountAsync(RowFilter filter, long limit) =>
        (
            await sql.QueryAsync(
                Select(
                    $"SELECT count(*) FROM (SELECT 1 {Stored} AND {Where(filter)} LIMIT @limit) AS counted",
                    filter,
                    limit
                ),
                row => row.GetInt64(0)
            )
        )[0];

    /// <inheritdoc cref="PredictionBlocks.FindSurplusAsync"/>
    public async Task<long?> FindSurplusAsync(int keep) =>
        await sql.QueryAsync(
            Select(
                $"SELECT predicted_at FROM {Table} WHERE model = @model ORDER BY predicted_at DESC LIMIT 1 OFFSET @limit",
                new(RowKind.All),
                keep
            ),
            row => row.GetInt64(0)
        )
            is [var time]
            ? time
            : null;

    /// <summary>Adds rows, or writes their states.</summary>
    public void Write(IEnumerable<PredictionRecord> records)
    {
        PredictionRecord[] rows =
        [
            .. records
                .OrderBy(row => row.Request.Id, StringComparer.Ordinal)
                .ThenBy(row => row.Row),
        ];
        if (rows.Length == 0)
            return;

        var assignments = Columns
            .Split(", ")[2..]
            .Select(column => $"{column} = excluded.{column}");
        sql.Defer(
            new SqlStatement(
                $"INSERT INTO {Table} (model, {Columns}) SELECT @model, given.* FROM @rows WHERE true ON CONFLICT (model, id, item) DO UPDATE SET {string.Join(", ", assignments)}",
                ("model", model)
            )
            {
                Rows =
                [
                    .. Columns
                        .Split(", ")
                        .Zip<string, Array>([
                            Of(row => row.Request.Id),
                            Of(row => row.Row),
                            Of(row => row.Request.Version),
                            Of(row => row.Request.Reference),
                            Of(row => row.Request.At),
                            Of(row => DatabaseText.Json(row.Value)),
                            Of(row => row.Served.Inputs),
                            Of(row => row.Served.Key),
                            Of(row => (int)row.State.Outcome),
                            Of(row =>
                                row.State.Stage is RowStage.Untracked
                                    ? null
                                    : (long?)row.State.Stage
                            ),
                            Of(row => row.State.Claims == 0 ? null : (long?)row.State.Claims),
                            Of(row => row.State.IsDefault ? (long?)1 : null),
                            Of(row => row.State.Label),
                            Of(row => StoredNumbers.Format(row.State.Actual)),
                            Of(row => row.State.Query),
                            Of(row => row.State.KnownAt),
                            Of(row => row.State.Window?.Begin),
                            Of(row => (long?)row.State.Window?.Seconds),
                            Of(row => row.State.IsInPredictionWindow ? (long?)1 : null),
                            Of(row => row.FindSharedUnit(row.State)),
                        ]),
                ],
            }
        );

        T[] Of<T>(Converter<PredictionRecord, T> column) => Array.ConvertAll(rows, column);
    }

    public void Delete(IEnumerable<(string Id, int Row)> rows)
    {
        const string Row = "model = @model AND id = given.given_id AND item = given.given_item";
        var columns = Identify(rows);
        if (columns[0].Values.Length == 0)
            return;

        sql.Defer(
            new SqlStatement(
                sql.Database is PostgreSqlDatabase
                    ? $"DELETE FROM {Table} WHERE ctid = ANY (ARRAY (SELECT (SELECT ctid FROM {Table} WHERE {Row}) FROM @rows))"
                    : $"DELETE FROM {Table} WHERE {AsParameters(Row)}",
                ("model", model)
            )
            {
                Rows = columns,
                IsPlannedEachTime = true,
            }
        );
    }

    public void Save()
    {
        Write(_read.Values.Where(row => row is { IsChanged: true, IsDeleted: false }));
        Delete(_read.Values.Where(row => row.IsDeleted).Select(row => row.Identity));
        _read.Clear();
    }

    public void Purge() =>
        sql.Defer(new SqlStatement($"DELETE FROM {Table} WHERE model = @model", ("model", model)));

    // Those silos lock rows in this order too.
    private static (string Name, Array Values)[] Identify(IEnumerable<(string Id, int Row)> rows)
    {
        var sorted = rows.OrderBy(row => row.Id, StringComparer.Ordinal)
            .ThenBy(row => row.Row)
            .ToArray();
        return
        [
            ("given_id", Array.ConvertAll(sorted, row => row.Id)),
            ("given_item", Array.ConvertAll(sorted, row => row.Row)),
        ];
    }

    private static string AsParameters(string condition) =>
        condition.Replace("given.", "@", StringComparison.Ordinal);

    private static string Where(RowFilter filter) =>
        string.Concat(
            $"{filter.Kind.InEarlierRows} AND predicted_at >= @begin AND predicted_at < @before",
            filter.KnownAfter is null ? "" : " AND known_at > @after",
            filter.KnownBy is null ? "" : " AND coalesce(known_at, 0) <= @known",
            filter.Version is null ? "" : " AND version = @version",
            filter.LacksKey ? " AND row_key IS NULL" : ""
        );

    private SqlStatement Select(string text, RowFilter filter, long limit) =>
        new(text, [("model", model), ("limit", limit), .. filter.Parameters])
        {
            IsPlannedEachTime = true,
        };

    // The offset keeps PostgreSQL from turning the lookups into a join, which could scan the model's rows.
    private async Task<List<PredictionRecord>> FindEachAsync(
        string condition,
        (string Name, Array Values)[] given
    ) =>
        given[0].Values.Length == 0
            ? []
            : await sql.QueryAsync(
                new(
                    sql.Database is PostgreSqlDatabase
                        ? $"SELECT found.* FROM @rows CROSS JOIN LATERAL (SELECT {Columns} {Stored} AND {condition} OFFSET 0{Lock}) AS found"
                        : $"SELECT {Columns} {Stored} AND {AsParameters(condition)}",
                    ("model", model)
                )
                {
                    Rows = given,
                    IsPlannedEachTime = true,
                },
                ReadOnce
            );

    private PredictionRecord ReadOnce(DbDataReader row)
    {
        var identity = (row.GetString(0), (int)row.GetInt64(1));
        if (!_read.TryGetValue(identity, out var record))
            _read[identity] = record = Read(row);
        return record;
    }
}
