using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>Applies a group of batches in one transaction. Each batch is checked under its run's lock before any of it is written.</summary>
internal sealed class RunTransaction(
    Database database,
    TrackingDialect dialect,
    DbConnection connection,
    CancellationToken token
)
{
    private readonly Dictionary<string, LockedRun> _runs = [];
    private readonly Dictionary<(long Run, string Key), string> _params = [];
    private readonly HashSet<long> _activeExperiments = [];
    private readonly RunRows _rows = new();

    /// <summary>Returns, for each write, why it was rejected; null if it was applied.</summary>
    public async Task<Exception?[]> ApplyAsync(IReadOnlyList<RunWrite> writes)
    {
        await LockAsync(writes.Select(write => write.RunId));
        await CreateAsync([
            .. writes
                .Select(write => write.Created)
                .OfType<TrackedRunInfo>()
                .Where(run => !_runs.ContainsKey(run.Id)),
        ]);
        await ReadParamsAsync(writes);

        var rejections = writes.Select(Apply).ToArray();
        await _rows.WriteAsync(dialect, connection, token);
        return rejections;
    }

    // Silos lock in the same order, so they do not deadlock.
    private async Task LockAsync(IEnumerable<string> runIds)
    {
        var ids = runIds.Distinct().ToList();
        var (condition, value) = ids is [var only]
            ? ("id = @ids", only)
            : (dialect.In("id", "@ids"), dialect.List(ids));
        var runs = await connection.QueryAsync(
            database.LockRow(
                $"SELECT seq, id, experiment, deleted_at FROM oml_tracked_run WHERE {condition} ORDER BY id"
            ),
            row => new LockedRun(
                row.GetInt64(0),
                row.GetString(1),
                row.GetInt64(2),
                !row.IsDBNull(3)
            ),
            token,
            ("ids", value)
        );
        foreach (var run in runs)
            _runs[run.Id] = run;
    }

    private async Task CreateAsync(List<TrackedRunInfo> runs)
    {
        if (runs.Count == 0)
            return;

        _activeExperiments.UnionWith(
            await connection.QueryAsync(
                database.LockRow(
                    $"SELECT id FROM oml_experiment WHERE {dialect.In("id", "@ids")} AND deleted_at IS NULL ORDER BY id"
                ),
                row => row.GetInt64(0),
                token,
                ("ids", dialect.List(runs.Select(run => run.ExperimentId).Distinct()))
            )
        );
        runs.RemoveAll(run => !_activeExperiments.Contains(run.ExperimentId));
        if (runs.Count == 0)
            return;

        await dialect.InsertAsync(
            connection,
            "oml_tracked_run (id, experiment, name, user_id, status, artifact_uri, start_time)",
            "DO NOTHING",
            runs.ConvertAll(
                object?[] (run) =>
                    [
                        run.Id,
                        run.ExperimentId,
                        run.Name,
                        run.UserId,
                        RunRows.TextOf(run.Status),
                        run.ArtifactUri,
                        run.StartTime,
                    ]
            ),
            token
        );
        await LockAsync(runs.Select(run => run.Id));
        foreach (var run in runs)
            _rows.AddCreated(_runs[run.Id], run);
    }

    private async Task ReadParamsAsync(IReadOnlyList<RunWrite> writes)
    {
        var logging = writes
            .Where(write => write.Batch.Params.Count > 0 && _runs.ContainsKey(write.RunId))
            .ToList();
        if (logging.Count == 0)
            return;

        var stored = await connection.QueryAsync(
            $"SELECT run, key, value FROM oml_run_value WHERE {dialect.In("run", "@runs")} AND kind = {RunRows.ParamKind} AND {dialect.In("key", "@keys")}",
            row => (Run: row.GetInt64(0), Key: row.GetString(1), Value: row.GetString(2)),
            token,
            ("runs", dialect.List(logging.Select(write => _runs[write.RunId].Seq).Distinct())),
            (
                "keys",
                dialect.List(
                    logging
                        .SelectMany(write => write.Batch.Params)
                        .Select(pair => pair.Key)
                        .Distinct()
                )
            )
        );
        foreach (var (run, key, value) in stored)
            _params[(run, key)] = value;
    }

    private Exception? Apply(RunWrite write)
    {
        if (!_runs.TryGetValue(write.RunId, out var run))
            return write.Created is { } created
                ? TrackingErrors.ExperimentDeleted(created.ExperimentId)
                : TrackingErrors.NoRun(write.RunId);
        if (run.IsDeleted)
            return TrackingErrors.RunDeleted(run.Id);

        foreach (var (key, value) in write.Batch.Params)
        {
            if (_params.TryGetValue((run.Seq, key), out var old) && old != value)
                return new InvalidInputException(
                    $"Changing param values is not allowed. Param with key='{key}' was already logged with value='{old}' for run ID='{run.Id}', got '{value}'. Start another run, or use a tag for a value that changes."
                );
        }

        foreach (var (key, value) in write.Batch.Params)
            _params[(run.Seq, key)] = value;
        _rows.Add(run, write.Batch);
        return null;
    }
}
