using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Retraining;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Forecasts;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Logs predictions that have a traffic policy and quality monitoring, for joining with ground truth later. The hot path copies outputs into a
/// queue that <see cref="PredictionBacklog"/> bounds. Unwritten entries are lost if the silo crashes. Thread-safe.
/// </summary>
internal sealed partial class PredictionLog(
    IQualityStore store,
    PendingPredictions pending,
    PredictionLosses losses,
    QualityReader qualities,
    Lazy<SeriesHistories> histories,
    IGrainFactory grains,
    IOptions<WatchOptions> options,
    TimeProvider time,
    ILogger<PredictionLog> logger,
    ServedInputs inputs,
    CycleTriggers cycles,
    IOutcomeRowStore? outcomeRows = null
) : IDisposable
{
    private const int MaxRows = 10_000;
    private const int BatchRows = 2_000;
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromSeconds(10);

    private readonly ConcurrentQueue<Waiting> _queue = new();
    private readonly PredictionBacklog _backlog = new(options.Value, time);
    private readonly PredictionRetention _retention = new(store, outcomeRows, time, logger);
    private readonly Channel<bool> _flushRequests = Channel.CreateBounded<bool>(1);
    private readonly SemaphoreSlim _flushing = new(1, 1);

    // The predictions that have left the queue and are not yet stored, by model.
    private readonly Dictionary<string, List<Waiting>> _taken = [];
    private volatile HashSet<string> _failed = [];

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
        if (policy.Sample < 1 && CallSampling.Draw(route.Prediction.ToString()) >= policy.Sample)
            return;

        var outputs = response
            .Outputs.Where(output =>
                PredictedValues.MayBeNeeded(output) && output.Shape[0] <= MaxRows
            )
            .ToArray();
        if (outputs.Length == 0)
            return;

        var context = ForecastContext.Of(request);
        var retraining = QualityPolicies.RetrainingOf(route.Snapshot.Serving.Policy);
        var bytes =
            (context?.Bytes ?? 0)
            + TensorCopy.SizeOf(outputs)
            + (retraining is null ? 0 : TensorCopy.SizeOf(request.Inputs));
        if (
            !route.AwaitsStorage
            && retraining is not { Durable: true }
            && !_backlog.Admits(request, bytes)
        )
        {
            losses.AddOverflow(route.Version.Name);
            return;
        }

        var rows = (int)Math.Max(1, outputs[0].Shape[0]);
        _backlog.Add(bytes);
        pending.Add(route.Version.Name, route.Prediction, rows);
        _queue.Enqueue(
            new Waiting(
                route.Prediction,
                route.Version,
                route.Call.Reference,
                route.Snapshot.Serving,
                route.Snapshot.Model,
                context,
                TensorCopy.Of(outputs),
                rows,
                bytes
            )
            {
                Served = retraining is null
                    ? null
                    : new(route.Call, TensorCopy.Of(request.Inputs), retraining),
            }
        );
        if (_backlog.NeedsFlush && _failed.Count == 0)
            _flushRequests.Writer.TryWrite(true);
    }

    /// <inheritdoc cref="IInferenceObserver.WaitForCapacityAsync"/>
    public Task WaitAsync(in InferenceRoute route, InferenceRequest request) =>
        QualityPolicies.RetrainingOf(route.Snapshot.Serving.Policy) is { Durable: true }
            ? StoreAsync(route.Version.Name, [route.Prediction], CancellationToken.None)
            : _backlog.WaitForCapacityAsync(request);

    /// <summary>Returns once this silo holds none of these predictions in memory alone. Concurrent callers share a write.</summary>
    /// <exception cref="UnavailableException">They could not be stored.</exception>
    public async Task StoreAsync(
        string model,
        IReadOnlyList<PredictionId> ids,
        CancellationToken cancellationToken
    )
    {
        if (IsPending())
            await FlushAsync(IsPending, cancellationToken);
        if (IsPending())
            throw new UnavailableException(
                $"A prediction of model '{model}' could not be stored. The silo's log has the cause."
            )
            {
                IsOutage = true,
            };

        bool IsPending() => ids.Any(id => pending.CountRows(model, id) > 0);
    }

    /// <summary>Writes and deletes predictions until the silo stops.</summary>
    public async Task RunAsync(CancellationToken stoppingToken)
    {
        await Task.WhenAll(
            time.RepeatAsync(options.Value.PredictionPeriod, FlushAsync, stoppingToken),
            time.RepeatAsync(
                options.Value.PredictionPeriod,
                token => Task.WhenAll(_retention.CleanUpAsync(token), cycles.NotifyAsync(token)),
                stoppingToken
            ),
            time.RepeatAsync(WarningPeriod, losses.LogAsync, stoppingToken),
            FlushOnRequestAsync(stoppingToken)
        );
        await losses.LogAsync(stoppingToken);
    }

    /// <summary>Writes queued predictions. A write that fails temporarily is kept for the next flush.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) =>
        FlushAsync(isNeeded: () => true, cancellationToken);

    /// <summary>Writes queued predictions, and returns the models whose predictions are left unwritten.</summary>
    public async Task<string[]> TryFlushAsync(CancellationToken cancellationToken)
    {
        await FlushAsync(cancellationToken);
        return [.. _failed];
    }

    /// <summary>Checks whether the last flush left predictions of a model unwritten.</summary>
    public bool HasFailed(string model) => _failed.Contains(model);

    public void Dispose() => _flushing.Dispose();

    private async Task FlushAsync(Func<bool> isNeeded, CancellationToken cancellationToken)
    {
        await _flushing.WaitAsync(cancellationToken);
        try
        {
            if (!isNeeded())
                return;

            for (var left = _queue.Count; left > 0 && _queue.TryDequeue(out var waiting); left--)
            {
                if (!_taken.TryGetValue(waiting.Version.Name, out var same))
                {
                    same = [];
                    _taken[waiting.Version.Name] = same;
                }
                same.Add(waiting);
            }

            foreach (var (model, predictions) in _taken)
            {
                try
                {
                    await FlushAsync(model, predictions, cancellationToken);
                    _taken.Remove(model);
                }
                catch (Exception error) when (!cancellationToken.IsCancellationRequested)
                {
                    LogFailed(error, model);
                    losses.NoteFailure(error);
                }
            }

            _failed = [.. _taken.Keys];
            if (_taken.Count > 0)
                _backlog.MarkStalled();
        }
        finally
        {
            _flushing.Release();
        }
    }

    private async Task FlushOnRequestAsync(CancellationToken stoppingToken)
    {
        try
        {
            await foreach (var _ in _flushRequests.Reader.ReadAllAsync(stoppingToken))
            {
                if (_backlog.NeedsFlush)
                    await FlushAsync(stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The silo flushes once more when it stops.
        }
    }

    /// <summary>Writes a model's predictions in batches, and removes each batch from the list once it is stored.</summary>
    private async Task FlushAsync(
        string model,
        List<Waiting> predictions,
        CancellationToken cancellationToken
    )
    {
        while (predictions.Count > 0)
        {
            // A request is written whole, because its rows may form one query.
            var calls = 0;
            for (var rows = 0; calls < predictions.Count && rows < BatchRows; calls++)
                rows += predictions[calls].Rows;

            var batch = predictions[..calls];
            await WriteOrDropAsync(model, batch, cancellationToken);

            predictions.RemoveRange(0, calls);
            foreach (var waiting in batch)
            {
                pending.Remove(model, waiting.Id);
                waiting.Outputs.Release();
                waiting.Served?.Inputs.Release();
            }
            _backlog.Remove(calls, batch.Sum(waiting => waiting.Bytes));
        }
    }

    /// <summary>Halves a batch that cannot be written until the request at fault is alone, and drops only that one.</summary>
    private async Task WriteOrDropAsync(
        string model,
        List<Waiting> batch,
        CancellationToken cancellationToken
    )
    {
        try
        {
            await WriteAsync(model, batch, cancellationToken);
        }
        catch (NotFoundException error)
        {
            // The model was deleted.
            LogGone(error.Message, model);
        }
        catch (Exception error) when (!WriteFailures.IsTemporary(error) && batch.Count == 1)
        {
            losses.AddUnwritable(model, error);
        }
        catch (Exception error) when (!WriteFailures.IsTemporary(error))
        {
            var half = batch.Count / 2;
            await WriteOrDropAsync(model, batch[..half], cancellationToken);
            await WriteOrDropAsync(model, batch[half..], cancellationToken);
        }
    }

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
        List<LoggedPrediction> rows = [];
        foreach (var waiting in predictions)
        {
            if (!evaluators.TryGetValue(waiting.Version.Version, out var evaluator))
                continue;

            var values = evaluator.Decode(waiting.Outputs.Read());
            if (waiting.Context is { } context)
                values = await scales.Value.AddToAsync(
                    values,
                    context,
                    waiting.Version,
                    cancellationToken
                );

            var id = waiting.Id.ToString();
            var at = DateTimeOffset.FromUnixTimeMilliseconds(waiting.Id.Milliseconds);
            var logged = values.Select(
                (value, row) =>
                    new LoggedPrediction(
                        id,
                        row,
                        waiting.Version.Version,
                        waiting.Reference,
                        at,
                        value
                    )
            );
            rows.AddRange(
                waiting.Served is { } served
                    ? await inputs.AddToAsync(
                        [.. logged],
                        waiting.Version,
                        served,
                        cancellationToken
                    )
                    : logged
            );
        }
        if (rows.Count == 0)
            return;

        // A retry after an unconfirmed commit skips the existing rows.
        var window = new QualityPeriod(
            QualityClock.Begin(policy, time.GetUtcNow()),
            policy.WindowSeconds
        );
        var joined = await store.AddAsync(
            new JoinContext(model, window, evaluators),
            rows,
            cancellationToken
        );
        _retention.Count(model, newest, rows.Count);
        if (QualityPolicies.RetrainingOf(newest) is { DefaultOutcome: not null } retraining)
            cycles.Note(model, retraining);
        if (joined > 0)
            await grains.GetGrain<IModelWatchGrain>(model).OutcomesAsync(cancellationToken);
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
        PredictionId Id,
        ModelVersionId Version,
        string Reference,
        ServingPolicySnapshot Serving,
        ModelSnapshot Model,
        ForecastContext? Context,
        TensorCopy Outputs,
        int Rows,
        long Bytes
    )
    {
        public ServedRequest? Served { get; init; }
    }
}
