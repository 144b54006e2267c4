using System.Data.Common;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;
using static System.FormattableString;

namespace OrleansMl.Storage.Tracking;

/// <summary>Reads whole runs, with one query per table.</summary>
internal sealed class RunReader(
    TrackingDialect dialect,
    DbConnection connection,
    CancellationToken token
)
{
    /// <summary>Selects what <see cref="ReadInfo"/> reads, and then <c>seq</c>, from the runs <c>r</c>.</summary>
    public const string SelectInfo =
        "SELECT r.id, r.experiment, (SELECT project FROM oml_experiment WHERE id = r.experiment), r.name, r.artifact_uri, r.user_id, r.status, r.start_time, r.end_time, r.deleted_at, r.seq FROM oml_tracked_run r";

    /// <summary>The columns that <see cref="ReadMetric"/> reads.</summary>
    public const string MetricColumns = "key, value, logged_at, step, dataset_name, dataset_digest";

    public static TrackedRunInfo ReadInfo(DbDataReader row) =>
        new()
        {
            Id = row.GetString(0),
            ExperimentId = row.GetInt64(1),
            Project = row.GetString(2),
            Name = row.GetString(3),
            ArtifactUri = row.GetString(4),
            UserId = row.GetString(5),
            Status = Enum.Parse<TrackedRunStatus>(row.GetString(6), ignoreCase: true),
            StartTime = row.GetInt64(7),
            EndTime = row.IsDBNull(8) ? null : row.GetInt64(8),
            IsDeleted = !row.IsDBNull(9),
        };

    public static TrackedMetric ReadMetric(DbDataReader row) =>
        new(row.GetString(0), MetricValue.Decode(row.GetInt64(1)), row.GetInt64(2), row.GetInt64(3))
        {
            DatasetName = TextOrNull(row, 4),
            DatasetDigest = TextOrNull(row, 5),
        };

    public static string? TextOrNull(DbDataReader row, int column) =>
        !row.IsDBNull(column) && row.GetString(column) is { Length: > 0 } text ? text : null;

    /// <summary>Returns the runs in the order of their sequence numbers in the list.</summary>
    public async Task<List<TrackedRun>> ReadAsync(IReadOnlyList<long> runs)
    {
        if (runs.Count == 0)
            return [];

        var list = dialect.List(runs);
        var ofRuns = $"WHERE {dialect.In("run", "@runs")}";
        var infos = await ByRunAsync(
            $"{SelectInfo} WHERE {dialect.In("r.seq", "@runs")}",
            ReadInfo
        );
        var metrics = await ByRunAsync(
            $"SELECT {MetricColumns}, run FROM oml_run_metric {ofRuns} ORDER BY run, key",
            ReadMetric
        );
        var parameters = await ValuesAsync(RunRows.ParamKind);
        var tags = await ValuesAsync(RunRows.TagKind);
        var datasets = await ByRunAsync(
            $"SELECT body, seq, run FROM oml_run_dataset {ofRuns} ORDER BY run, seq",
            row => DatabaseText.Parse<DatasetInput>(row.GetString(0))
        );
        var models = await ByRunAsync(
            $"SELECT model, is_output, step, run FROM oml_run_model {ofRuns} ORDER BY run, seq",
            row => new RunModelLink(row.GetString(0), row.GetInt64(1) == 1, row.GetInt64(2))
        );
        return
        [
            .. runs.Select(run => new TrackedRun(
                infos[run].Single(),
                [.. metrics[run]],
                [.. parameters[run]],
                [.. tags[run]],
                [.. datasets[run]],
                [.. models[run]]
            )),
        ];

        Task<ILookup<long, KeyValuePair<string, string>>> ValuesAsync(long kind) =>
            ByRunAsync(
                Invariant(
                    $"SELECT key, value, run FROM oml_run_value {ofRuns} AND kind = {kind} ORDER BY run, kind, key"
                ),
                row => KeyValuePair.Create(row.GetString(0), row.GetString(1))
            );

        // The run is each query's last column.
        async Task<ILookup<long, T>> ByRunAsync<T>(string sql, Func<DbDataReader, T> read)
        {
            var rows = await connection.QueryAsync(
                sql,
                row => (Run: row.GetInt64(row.FieldCount - 1), Item: read(row)),
                token,
                ("runs", list)
            );
            return rows.ToLookup(row => row.Run, row => row.Item);
        }
    }
}
