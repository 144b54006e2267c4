using System.Data.Common;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <inheritdoc/>
internal sealed partial class SqlTrackingStore(
    Database database,
    TrackingDialect dialect,
    TrackingStorageOptions options,
    TimeProvider time
) : ITrackingStore
{
    private const string PointsOfMetric =
        "FROM oml_run_point WHERE run = (SELECT seq FROM oml_tracked_run WHERE id = @id) AND key = @key";

    private const int MaxGroupRows = 10_000;

    // A batch's result is why it was rejected, or null.
    private readonly GroupedWrites<ValueTuple, RunWrite, Exception?> _writes = new(
        database,
        time,
        "write to tracked runs",
        MaxGroupRows,
        (connection, _, writes, token) =>
            new RunTransaction(database, dialect, connection, token).ApplyAsync(writes)
    )
    {
        Capacity = (
            options.MaxQueuedRows,
            FormattableString.Invariant(
                $"The database's write queue is full: it holds at most {options.MaxQueuedRows} metrics, parameters and tags (Storage:Tracking:MaxQueuedRows). Try again."
            )
        ),
    };

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    public Task CreateRunAsync(
        TrackedRunInfo run,
        RunBatch batch,
        CancellationToken cancellationToken
    )
    {
        TrackingRules.CheckLength(run.Name, TrackingRules.MaxTagLength, "run_name");
        TrackingRules.CheckLength(run.UserId, TrackingRules.MaxNameLength, "user_id");
        TrackingRules.Check(batch);
        return WriteAsync(new RunWrite(run.Id, batch, run), cancellationToken);
    }

    public Task LogAsync(string runId, RunBatch batch, CancellationToken cancellationToken)
    {
        TrackingRules.Check(batch);
        return WriteAsync(new RunWrite(runId, batch, null), cancellationToken);
    }

    public Task ChangeRunTagAsync(
        string runId,
        string key,
        Func<string?, string?> change,
        CancellationToken cancellationToken
    ) =>
        database.TransactOnceAsync(
            "change a run's tag",
            async (connection, token) =>
            {
                var run = await LockRunAsync(connection, runId, token);
                if (run.IsDeleted)
                    throw TrackingErrors.RunDeleted(runId);

                var tag =
                    $"FROM oml_run_value WHERE run = @run AND kind = {RunRows.TagKind} AND key = @key";
                if (
                    change(
                        (string?)
                            await connection.ScalarAsync(
                                $"SELECT value {tag}",
                                token,
                                ("run", run.Seq),
                                ("key", key)
                            )
                    )
                    is not { } value
                )
                    return await connection.RunAsync(
                        $"DELETE {tag}",
                        token,
                        ("run", run.Seq),
                        ("key", key)
                    );

                var batch = new RunBatch { Tags = [new(key, value)] };
                TrackingRules.Check(batch);
                var rows = new RunRows();
                rows.Add(run, batch);
                await rows.WriteAsync(dialect, connection, token);
                return 1;
            },
            cancellationToken
        );

    public Task SetRunDeletedAsync(
        string runId,
        bool isDeleted,
        CancellationToken cancellationToken
    ) =>
        database.TransactAsync(
            "delete or restore a run",
            async (connection, token) =>
            {
                var run = await LockRunAsync(connection, runId, token);
                if (isDeleted)
                    return await connection.RunAsync(
                        "UPDATE oml_tracked_run SET deleted_at = coalesce(deleted_at, @now) WHERE seq = @run",
                        token,
                        ("run", run.Seq),
                        ("now", Now)
                    );

                await _experiments.LockActiveAsync(connection, run.Experiment, token);
                return await connection.RunAsync(
                    "UPDATE oml_tracked_run SET deleted_at = NULL WHERE seq = @run",
                    token,
                    ("run", run.Seq)
                );
            },
            cancellationToken
        );

    public async Task<TrackedRunInfo?> FindRunAsync(
        string runId,
        CancellationToken cancellationToken
    ) =>
        (
            await database.QueryAsync(
                "find a run",
                $"{RunReader.SelectInfo} WHERE r.id = @id",
                RunReader.ReadInfo,
                cancellationToken,
                ("id", runId)
            )
        ).SingleOrDefault();

    public Task<IReadOnlyList<TrackedRun>> GetRunsAsync(
        IReadOnlyList<string> runIds,
        CancellationToken cancellationToken
    ) =>
        ReadAsync<IReadOnlyList<TrackedRun>>(
            "read runs",
            async (connection, token) =>
            {
                var rows = await connection.QueryAsync(
                    $"SELECT id, seq FROM oml_tracked_run WHERE {dialect.In("id", "@ids")}",
                    row => (row.GetString(0), row.GetInt64(1)),
                    token,
                    ("ids", dialect.List(runIds))
                );
                var numbers = rows.ToDictionary();
                return await new RunReader(dialect, connection, token).ReadAsync([
                    .. runIds.Where(numbers.ContainsKey).Select(id => numbers[id]),
                ]);
            },
            cancellationToken
        );

    public Task<SearchPage<TrackedRun>> SearchRunsAsync(
        RunQuery query,
        CancellationToken cancellationToken
    ) =>
        ReadAsync(
            "search runs",
            async (connection, token) =>
            {
                // The tag has the same value as the name, and an index.
                var filter = query.Filter.Select(clause =>
                    clause with
                    {
                        Field = Indexed(clause.Field),
                    }
                );
                var order = query.OrderBy.Select(key => key with { Field = Indexed(key.Field) });
                var search = new RunSearch(dialect, connection, query.View, token);
                List<long> experiments = [.. query.ExperimentIds.Distinct()];
                var found = query
                    is {
                        SortsNumbersByValue: true,
                        OrderBy: [{ Field.Kind: SearchFieldKind.Param or SearchFieldKind.Tag }, ..]
                    }
                    ? await search.SortByValueAsync(experiments, [.. filter], [.. order])
                    : await search.FindAsync(
                        experiments,
                        [.. filter],
                        [.. order],
                        query.Offset + query.Limit + 1
                    );

                var page = found.Page(query.Offset, query.Limit);
                return new SearchPage<TrackedRun>(
                    await new RunReader(dialect, connection, token).ReadAsync(page.Items),
                    page.NextOffset
                );
            },
            cancellationToken
        );

    public Task<long> CountRunsAsync(RunQuery query, CancellationToken cancellationToken) =>
        ReadAsync(
            "count runs",
            (connection, token) =>
                new RunSearch(dialect, connection, query.View, token).CountAsync(
                    query.ExperimentIds,
                    query.Filter
                ),
            cancellationToken
        );

    public async Task<SearchPage<TrackedMetric>> GetMetricHistoryAsync(
        string runId,
        string key,
        int offset,
        int limit,
        CancellationToken cancellationToken
    )
    {
        var points = await database.QueryAsync(
            "read a metric's history",
            $"SELECT {RunReader.MetricColumns} {PointsOfMetric} ORDER BY logged_at, step, value LIMIT @limit OFFSET @offset",
            RunReader.ReadMetric,
            cancellationToken,
            ("id", runId),
            ("key", key),
            ("limit", limit + 1L),
            ("offset", offset)
        );
        return points.Count > limit ? new(points[..limit], offset + limit) : new(points, null);
    }

    public async Task<IReadOnlyList<long>> GetMetricStepsAsync(
        string runId,
        string key,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read a metric's steps",
            $"SELECT DISTINCT step {PointsOfMetric} ORDER BY step",
            row => row.GetInt64(0),
            cancellationToken,
            ("id", runId),
            ("key", key)
        );

    public async Task<IReadOnlyList<TrackedMetric>> GetMetricAtStepsAsync(
        string runId,
        string key,
        IReadOnlyCollection<long> steps,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read a metric's history",
            $"SELECT {RunReader.MetricColumns} {PointsOfMetric} AND {dialect.In("step + 0", "@steps")} ORDER BY step, logged_at, value LIMIT @limit",
            RunReader.ReadMetric,
            cancellationToken,
            ("id", runId),
            ("key", key),
            ("steps", dialect.List(steps)),
            ("limit", limit)
        );

    public async Task<IReadOnlyList<TrackedMetric>> ListModelMetricsAsync(
        string project,
        IReadOnlyCollection<string> modelIds,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "read the metrics of logged models",
            $"SELECT {RunReader.MetricColumns}, model, run_id FROM oml_model_point p WHERE {dialect.In("model", "@models")} AND (SELECT project FROM oml_experiment WHERE id = p.experiment) = @project ORDER BY model, key, logged_at, step",
            row =>
                RunReader.ReadMetric(row) with
                {
                    ModelId = row.GetString(6),
                    RunId = row.GetString(7),
                },
            cancellationToken,
            ("models", dialect.List(modelIds)),
            ("project", project)
        );

    public async Task<IReadOnlyList<DatasetSummary>> ListDatasetsAsync(
        IReadOnlyCollection<long> experimentIds,
        int limit,
        CancellationToken cancellationToken
    ) =>
        await database.QueryAsync(
            "list the datasets of experiments",
            $"SELECT DISTINCT experiment, name, digest, context FROM oml_run_dataset WHERE {dialect.In("experiment", "@ids")} ORDER BY experiment, name, digest, context NULLS LAST LIMIT @limit",
            row => new DatasetSummary(
                row.GetInt64(0),
                row.GetString(1),
                row.GetString(2),
                RunReader.TextOrNull(row, 3)
            ),
            cancellationToken,
            ("ids", dialect.List(experimentIds)),
            ("limit", limit)
        );

    private static SearchField Indexed(SearchField field) =>
        field is { Kind: SearchFieldKind.Attribute, Key: "run_name" }
            ? new(SearchFieldKind.Tag, TrackingTags.RunName)
            : field;

    private Task<T> ReadAsync<T>(
        string what,
        Func<DbConnection, CancellationToken, Task<T>> read,
        CancellationToken cancellationToken
    ) =>
        database.ExecuteAsync(
            what,
            async (connection, token) =>
            {
                await using var snapshot = await dialect.BeginReadAsync(connection, token);
                return await read(connection, token);
            },
            cancellationToken
        );

    // A run whose purge has begun no longer exists for writers.
    private async Task<LockedRun> LockRunAsync(
        DbConnection connection,
        string id,
        CancellationToken token
    )
    {
        var rows = await connection.QueryAsync(
            database.LockRow(
                "SELECT seq, experiment, deleted_at FROM oml_tracked_run WHERE id = @id AND coalesce(deleted_at, 1) > 0"
            ),
            row => new LockedRun(row.GetInt64(0), id, row.GetInt64(1), !row.IsDBNull(2)),
            token,
            ("id", id)
        );
        return rows.SingleOrDefault() ?? throw TrackingErrors.NoRun(id);
    }

    private async Task WriteAsync(RunWrite write, CancellationToken cancellationToken)
    {
        if (
            await _writes.WriteAsync(key: default, write, write.Rows, cancellationToken) is
            { } rejection
        )
            throw rejection;
    }
}
