using System.Data.Common;
using OrleansMl.Core.Tracking;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Tracking;

/// <summary>Collects the rows of accepted batches, and writes them with one statement per table.</summary>
internal sealed class RunRows
{
    public const long ParamKind = 0;
    public const long TagKind = 1;

    private const string PointColumns =
        "run, key, logged_at, step, value, dataset_name, dataset_digest";
    private const string KeepLatest = """
        (run, key) DO UPDATE
        SET logged_at = excluded.logged_at, step = excluded.step, value = excluded.value, dataset_name = excluded.dataset_name, dataset_digest = excluded.dataset_digest
        WHERE (excluded.step, excluded.logged_at, excluded.value) > (oml_run_metric.step, oml_run_metric.logged_at, oml_run_metric.value)
        """;

    private readonly List<object?[]> _points = [];
    private readonly List<object?[]> _modelPoints = [];
    private readonly List<object?[]> _datasets = [];
    private readonly List<object?[]> _models = [];
    private readonly Dictionary<
        (long Run, string Key),
        (long Experiment, TrackedMetric Metric)
    > _latest = [];
    private readonly Dictionary<(long Run, long Kind, string Key), object?[]> _values = [];
    private readonly List<(string, object?)[]> _updates = [];

    public static string TextOf(TrackedRunStatus status) => status.ToString().ToUpperInvariant();

    public void AddCreated(LockedRun run, TrackedRunInfo info)
    {
        SetValue(run, TagKind, TrackingTags.RunName, info.Name);
        Update(run, null, null, info.EndTime);
    }

    public void Add(LockedRun run, RunBatch batch)
    {
        AddMetrics(run, batch.Metrics);
        foreach (var (key, value) in batch.Params)
            SetValue(run, ParamKind, key, value);
        foreach (var (key, value) in batch.Tags)
            SetValue(run, TagKind, key, value);

        foreach (var dataset in batch.Datasets)
        {
            var context = dataset
                .Tags.FirstOrDefault(tag => tag.Key == TrackingTags.DatasetContext)
                .Value;
            _datasets.Add([
                run.Seq,
                dataset.Name,
                dataset.Digest,
                context,
                run.Experiment,
                DatabaseText.Json(dataset),
            ]);
        }
        foreach (var model in batch.Models)
            _models.Add([run.Seq, model.ModelId, model.IsOutput ? 1L : 0L, model.Step]);

        Update(
            run,
            batch.Tags.LastOrDefault(tag => tag.Key == TrackingTags.RunName).Value,
            batch.Status,
            batch.EndTime
        );
    }

    public async Task WriteAsync(
        TrackingDialect dialect,
        DbConnection connection,
        CancellationToken token
    )
    {
        await InsertAsync($"oml_run_point ({PointColumns})", _points);
        await InsertAsync(
            $"oml_run_metric ({PointColumns}, experiment)",
            [
                .. _latest.Select(
                    object?[] (pair) =>
                        [.. Point(pair.Key.Run, pair.Value.Metric), pair.Value.Experiment]
                ),
            ],
            KeepLatest
        );
        await InsertAsync(
            "oml_run_value (run, kind, key, experiment, value)",
            _values.Values,
            "(run, kind, key) DO UPDATE SET value = excluded.value WHERE oml_run_value.value <> excluded.value"
        );
        await InsertAsync(
            "oml_model_point (model, key, logged_at, step, value, run_id, dataset_digest, dataset_name, experiment)",
            _modelPoints
        );
        await InsertAsync(
            "oml_run_dataset (run, name, digest, context, experiment, body)",
            _datasets
        );
        await InsertAsync("oml_run_model (run, model, is_output, step)", _models);
        await connection.RunManyAsync(
            "UPDATE oml_tracked_run SET name = coalesce(@name, name), status = coalesce(@status, status), end_time = coalesce(CAST(@end_time AS bigint), end_time) WHERE seq = @run",
            _updates,
            token
        );

        Task InsertAsync(
            string target,
            IReadOnlyCollection<object?[]> rows,
            string onConflict = "DO NOTHING"
        ) =>
            rows.Count == 0
                ? Task.CompletedTask
                : dialect.InsertAsync(connection, target, onConflict, rows, token);
    }

    private static object?[] Point(long run, TrackedMetric metric) =>
        [
            run,
            metric.Key,
            metric.Timestamp,
            metric.Step,
            MetricValue.Encode(metric.Value),
            metric.DatasetName,
            metric.DatasetDigest,
        ];

    private static (long, long, long) Recency(TrackedMetric metric) =>
        (metric.Step, metric.Timestamp, MetricValue.Encode(metric.Value));

    private void AddMetrics(LockedRun run, IReadOnlyList<TrackedMetric> metrics)
    {
        foreach (var metric in metrics)
        {
            _points.Add(Point(run.Seq, metric));
            if (
                !_latest.TryGetValue((run.Seq, metric.Key), out var latest)
                || Recency(metric).CompareTo(Recency(latest.Metric)) > 0
            )
                _latest[(run.Seq, metric.Key)] = (run.Experiment, metric);
            if (metric.ModelId is { } model)
                _modelPoints.Add([
                    model,
                    metric.Key,
                    metric.Timestamp,
                    metric.Step,
                    MetricValue.Encode(metric.Value),
                    run.Id,
                    metric.DatasetDigest ?? "",
                    metric.DatasetName,
                    run.Experiment,
                ]);
        }
    }

    private void SetValue(LockedRun run, long kind, string key, string value) =>
        _values[(run.Seq, kind, key)] = [run.Seq, kind, key, run.Experiment, value];

    private void Update(LockedRun run, string? name, TrackedRunStatus? status, long? endTime)
    {
        if ((name, status, endTime) is not (null, null, null))
            _updates.Add([
                ("run", run.Seq),
                ("name", name),
                ("status", status is { } known ? TextOf(known) : null),
                ("end_time", endTime),
            ]);
    }
}
