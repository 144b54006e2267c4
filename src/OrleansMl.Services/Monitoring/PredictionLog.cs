using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Forecasts;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Logs predictions that have a traffic policy and quality monitoring, for joining with ground truth later. The hot path copies outputs into a
/// bounded queue; overflow is dropped, and its feedback is treated as unknown. Unwritten entries are lost if the silo crashes. Thread-safe.
/// </summary>
internal sealed partial class PredictionLog(
    IQualityStore store,
    QualityReader qualities,
    Lazy<SeriesHistories> histories,
    IGrainFactory grains,
    IOptions<WatchOptions> options,
    TimeProvider time,
    ILogger<PredictionLog> logger
) : IDisposable
{
    private const int MaxRows = 10_000;
    private const int BatchRows = 2_000;
    private static readonly TimeSpan ForgetPeriod = TimeSpan.FromMinutes(10);
    private readonly ConcurrentQueue<Waiting> _queue = new();
    private readonly Dictionary<string, DateTimeOffset> _cleanedUpAt = [];
    private readonly SemaphoreSlim _flushing = new(1, 1);
    private List<Waiting> _taken = [];
    private volatile HashSet<string> _failed = [];
    private int _queued;
    private long _bytes;

    /// <summary>Returns how a call's predictions are stored; null if they are not, as after the end of a canary that was their only use.</summary>
    public static QualityPolicy? FindPolicy(in InferenceRoute route) =>
        route.Prediction.Experiment > 0 && route.Snapshot.Traffic is { Versions.Count: > 0 }
            ? QualityPolicies.Of(route.Snapshot.Serving.Policy)
            : route.Snapshot.Serving.Policy.Watch?.Quality;

    /// <summary>Enqueues a prediction without blocking.</summary>
    public void Take(
        in InferenceRoute route,
        QualityPolicy policy,
        InferenceResponse response,
        InferenceRequest request
    )
    {
        if (route.Prediction.IsNone)
            return;
        var id = route.Prediction.ToString();
        if (policy.Sample < 1 && CallSampling.Draw(id) >= policy.Sample)
            return;
        List<InferenceTensor> outputs = [];
        var context = ForecastContext.Of(request);
        var bytes = context?.Bytes ?? 0;
        foreach (var output in response.Outputs)
        {
            if (!PredictedValues.MayBeNeeded(output) || output.Shape[0] > MaxRows)
                continue;
            bytes += output.Data.Length;
            if (!HasCapacity(route, bytes))
                break;
            outputs.Add(output with { Data = output.Data.ToArray(), Shape = [.. output.Shape] });
        }
        if (!HasCapacity(route, bytes))
        {
            WatchTelemetry.Dropped.Add(1, GrainTelemetry.Tag("reason", "predictions"));
            return;
        }
        if (outputs.Count == 0)
            return;
        Interlocked.Increment(ref _queued);
        Interlocked.Add(ref _bytes, bytes);
        _queue.Enqueue(
            new Waiting(
                id,
                route.Version,
                route.Call.Reference,
                DateTimeOffset.FromUnixTimeMilliseconds(route.Prediction.Milliseconds),
                route.Snapshot.Serving,
                route.Snapshot.Model,
                context,
                outputs,
                bytes
            )
        );
    }

    /// <summary>Writes queued predictions. Failed writes are kept for the next flush.</summary>
    public async Task FlushAsync(CancellationToken cancellationToken)
    {
        await _flushing.WaitAsync(cancellationToken);
        try
        {
            while (_queue.TryDequeue(out var waiting))
                _taken.Add(waiting);
            List<Waiting> left = [];
            foreach (var model in _taken.GroupBy(waiting => waiting.Version.Name))
            {
                try
                {
                    await WriteAsync(model.Key, [.. model], cancellationToken);
                    foreach (var waiting in model)
                        Done(waiting);
                }
                catch (NotFoundException error)
                {
                    // The model was deleted.
                    LogGone(error.Message, model.Key);
                    foreach (var waiting in model)
                        Done(waiting);
                }
                catch (Exception error) when (!cancellationToken.IsCancellationRequested)
                {
                    LogFailed(error, model.Key);
                    left.AddRange(model);
                }
            }
            _taken = left;
            _failed = [.. left.Select(waiting => waiting.Version.Name)];
        }
        finally
        {
            _flushing.Release();
        }
    }

    /// <summary>Checks whether the last flush left predictions of a model unwritten.</summary>
    public bool HasFailed(string model) => _failed.Contains(model);

    public void Dispose() => _flushing.Dispose();

    private async Task WriteAsync(
        string model,
        List<Waiting> predictions,
        CancellationToken cancellationToken
    )
    {
        var newest = predictions.MaxBy(waiting => waiting.Serving.Revision)!.Serving.Policy;
        if (QualityPolicies.Of(newest) is not { } policy)
            return;
        var scales = new Lazy<ServedScales>(() => new(histories.Value, predictions[^1].Model));
        var evaluators = await qualities.FindEvaluatorsAsync(
            model,
            predictions.Select(waiting => waiting.Version.Version),
            cancellationToken
        );
        List<List<LoggedPrediction>> batches =
        [
            [],
        ];
        foreach (var waiting in predictions)
        {
            if (!evaluators.TryGetValue(waiting.Version.Version, out var evaluator))
                continue;

            // A request is written whole, because its rows may form one query.
            if (batches[^1].Count >= BatchRows)
                batches.Add([]);
            var rows = batches[^1];
            var values = evaluator.Decode(waiting.Outputs);
            if (waiting.Context is { } context)
                values = await scales.Value.AddToAsync(
                    values,
                    context,
                    waiting.Version,
                    cancellationToken
                );
            for (var row = 0; row < values.Count; row++)
                rows.Add(
                    new LoggedPrediction(
                        waiting.Id,
                        row,
                        waiting.Version.Version,
                        waiting.Reference,
                        waiting.At,
                        values[row]
                    )
                );
        }
        var now = time.GetUtcNow();
        var window = new QualityPeriod(QualityClock.Begin(policy, now), policy.WindowSeconds);
        var joined = 0;
        foreach (var part in batches.Where(batch => batch.Count > 0))
            // A retry after a partial failure skips existing rows.
            joined += await store.AddAsync(
                new JoinContext(model, window, evaluators),
                part,
                cancellationToken
            );
        if (joined > 0)
            await grains.GetGrain<IModelWatchGrain>(model).OutcomesAsync(cancellationToken);
        if (now - _cleanedUpAt.GetValueOrDefault(model) < ForgetPeriod)
            return;
        _cleanedUpAt[model] = now;
        await store.ForgetAsync(
            model,
            now - TimeSpan.FromSeconds(newest.Traffic?.FeedbackWindowSeconds ?? 0),
            policy.MaxPredictions,
            QualityClock.Oldest(policy, now),
            cancellationToken
        );
    }

    private bool HasCapacity(in InferenceRoute route, long bytes) =>
        route.AwaitsStorage
        || (
            Volatile.Read(ref _bytes) + bytes <= options.Value.QueuedBytes
            && Volatile.Read(ref _queued) < options.Value.QueuedCalls
        );

    private void Done(Waiting waiting)
    {
        Interlocked.Decrement(ref _queued);
        Interlocked.Add(ref _bytes, -waiting.Bytes);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Predictions of model {Model} could not be stored for joining with ground truth; will retry."
    )]
    private partial void LogFailed(Exception error, string model);

    [LoggerMessage(
        LogLevel.Information,
        "Predictions of model {Model} are not stored for joining with ground truth: {Error}"
    )]
    private partial void LogGone(string error, string model);

    private sealed record Waiting(
        string Id,
        ModelVersionId Version,
        string Reference,
        DateTimeOffset At,
        ServingPolicySnapshot Serving,
        ModelSnapshot Model,
        ForecastContext? Context,
        IReadOnlyList<InferenceTensor> Outputs,
        long Bytes
    );
}
