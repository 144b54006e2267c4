using System.Collections.Concurrent;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Logs predictions that have a traffic policy and quality monitoring, for joining with ground truth later. The hot path copies outputs into a
/// queue that <see cref="PredictionBacklog"/> bounds. Unwritten entries are lost if the silo crashes, so with continuous training, a caller
/// waits for its own. Thread-safe.
/// </summary>
internal sealed partial class PredictionLog(
    IQualityStore store,
    PendingPredictions pending,
    PredictionLosses losses,
    QualityReader qualities,
    TaskRuntimes tasks,
    IOptions<WatchOptions> options,
    TimeProvider time,
    ILogger<PredictionLog> logger,
    ServedInputs inputs,
    IEnumerable<IOutcomeObserver> observers,
    IOutcomeRowStore? outcomeRows = null
) : IDisposable
{
    private const int MaxRows = 10_000;
    private const int BatchRows = 2_000;
    private static readonly TimeSpan WarningPeriod = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, PredictionQueue> _queues = new();
    private readonly PredictionBacklog _backlog = new(options.Value, time);
    private readonly PredictionRetention _retention = new(store, outcomeRows, time, logger);
    private readonly Channel<bool> _flushRequests = Channel.CreateBounded<bool>(1);
    private readonly CancellationTokenSource _disposed = new();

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

        var context = PredictionContext.Find(request);
        var retraining = QualityPolicies.RetrainingOf(route.Snapshot.Serving.Policy);
        var bytes =
            (context?.Bytes ?? 0)
            + TensorCopy.SizeOf(outputs)
            + (retraining is null ? 0 : TensorCopy.SizeOf(request.Inputs));
        // Callers that wait for their own predictions bound the queue themselves.
        var queue = QueueOf(route.Version.Name);
        var waits =
            route.AwaitsStorage
            || (retraining is not null && (retraining.Durable ?? !queue.IsBehind));
        if (!waits && !_backlog.Admits(request, bytes))
        {
            losses.AddOverflow(route.Version.Name);
            return;
        }

        var rows = (int)Math.Max(1, outputs[0].Shape[0]);
        _backlog.Add(bytes);
        pending.Add(route.Version.Name, route.Prediction);
        queue.Add(
            new(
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
        if (_backlog.NeedsFlush && !queue.IsBehind)
            _flushRequests.Writer.TryWrite(true);
    }

    /// <inheritdoc cref="IInferenceObserver.WaitForStorageAsync"/>
    public ValueTask<bool> WaitAsync(in InferenceRoute route, InferenceRequest request) =>
        WaitAsync(
            route.Version.Name,
            route.Prediction,
            !route.AwaitsStorage
            && QualityPolicies.RetrainingOf(route.Snapshot.Serving.Policy) is { } retraining
                ? retraining.Durable
                : false,
            request
        );

    /// <summary>Returns once this silo holds none of these predictions in memory alone. Concurrent callers share a write.</summary>
    /// <exception cref="UnavailableException">They could not be stored.</exception>
    public async Task StoreAsync(
        string model,
        IReadOnlyList<PredictionId> ids,
        CancellationToken cancellationToken
    )
    {
        if (IsPending() && !await TryFlushAsync(model, cancellationToken) && IsPending())
            throw new UnavailableException(
                $"A prediction of model '{model}' could not be stored. The silo's log has the cause."
            )
            {
                IsOutage = true,
            };

        bool IsPending() => ids.Any(id => pending.Contains(model, id));
    }

    /// <summary>Writes and deletes predictions until the silo stops.</summary>
    public async Task RunAsync(CancellationToken stoppingToken)
    {
        await Task.WhenAll(
            time.RepeatAsync(options.Value.PredictionPeriod, FlushAsync, stoppingToken),
            time.RepeatAsync(
                options.Value.PredictionPeriod,
                token =>
                    Task.WhenAll([
                        _retention.CleanUpAsync(token),
                        .. observers.Select(observer => observer.NotifyAsync(token)),
                    ]),
                stoppingToken
            ),
            time.RepeatAsync(WarningPeriod, losses.LogAsync, stoppingToken),
            FlushOnRequestAsync(stoppingToken)
        );
        await losses.LogAsync(stoppingToken);
    }

    /// <summary>Writes queued predictions. A write that fails temporarily is kept for the next flush.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) => TryFlushAsync(cancellationToken);

    /// <summary>Writes queued predictions, and returns the models whose predictions are left unwritten.</summary>
    public async Task<string[]> TryFlushAsync(CancellationToken cancellationToken)
    {
        var flushes = _queues
            .Select(queue => (Model: queue.Key, IsStored: queue.Value.FlushAsync()))
            .ToList();
        var results = await Task.WhenAll(flushes.Select(flush => flush.IsStored))
            .WaitAsync(cancellationToken);
        return [.. flushes.Where((_, index) => !results[index]).Select(flush => flush.Model)];
    }

    /// <summary>Writes a model's queued predictions, and returns whether all are stored.</summary>
    /// <exception cref="UnavailableException">An outage has used up the request's time. The write continues.</exception>
    public async Task<bool> TryFlushAsync(string model, CancellationToken cancellationToken)
    {
        if (!_queues.TryGetValue(model, out var queue))
            return true;

        var flush = queue.FlushAsync().WaitAsync(cancellationToken);
        await OutageDeadline.LimitAsync(flush);
        return await flush;
    }

    /// <inheritdoc cref="PredictionQueue.IsBehind"/>
    public bool IsBehind(string model) => _queues.GetValueOrDefault(model)?.IsBehind is true;

    // The source stays usable, because a writer may still read its token.
    public void Dispose() => _disposed.Cancel();

    private PredictionQueue QueueOf(string model) =>
        _queues.GetOrAdd(
            model,
            static (name, log) => new(predictions => log.WriteQueuedAsync(name, predictions)),
            this
        );

    private async ValueTask<bool> WaitAsync(
        string model,
        PredictionId id,
        bool? isDurable,
        InferenceRequest request
    )
    {
        if (isDurable is true)
        {
            await StoreAsync(model, [id], CancellationToken.None);
            return true;
        }

        if (isDurable is false)
        {
            await _backlog.WaitForCapacityAsync(request);
            return true;
        }

        // Once one caller has waited in vain, the others do not, until a write succeeds.
        var queue = QueueOf(model);
        if (!queue.IsBehind)
        {
            var flush = queue.FlushAsync();
            await (
                (Task)flush.WaitAsync(options.Value.MaxStorageWait, time, CancellationToken.None)
            ).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!pending.Contains(model, id))
                return true;

            queue.MarkBehind();
            _backlog.MarkStalled();
        }

        losses.AddUnstored(model);
        return false;
    }

    private async Task WriteQueuedAsync(string model, List<QueuedPrediction> predictions)
    {
        try
        {
            await FlushAsync(model, predictions, _disposed.Token);
        }
        catch (Exception error)
        {
            _backlog.MarkStalled();
            if (_disposed.IsCancellationRequested)
                return;

            LogFailed(error, model);
            losses.NoteFailure(error);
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
        List<QueuedPrediction> predictions,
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
        List<QueuedPrediction> batch,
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
        List<QueuedPrediction> predictions,
        CancellationToken cancellationToken
    )
    {
        var newest = predictions.MaxBy(waiting => waiting.Serving.Revision)!.Serving.Policy;
        if (QualityPolicies.Of(newest) is not { } policy)
            return;
        var annotators = predictions
            .Select(waiting => waiting.Context?.Descriptor)
            .OfType<TaskDescriptor>()
            .Distinct()
            .ToDictionary(
                task => task,
                task => tasks.Of(task).CreateAnnotator(predictions[^1].Model)
            );
        var evaluators = await qualities.FindEvaluatorsAsync(
            model,
            predictions.Select(waiting => waiting.Version.Version),
            cancellationToken
        );
        List<LoggedPrediction> rows = new(predictions.Sum(waiting => waiting.Rows));
        foreach (var waiting in predictions)
        {
            if (!evaluators.TryGetValue(waiting.Version.Version, out var evaluator))
                continue;

            var values = evaluator.Decode(waiting.Outputs.Read());
            if (waiting.Context is { } context && annotators[context.Descriptor] is { } annotator)
                values = await annotator.AddToAsync(
                    values,
                    context,
                    waiting.Version,
                    cancellationToken
                );

            var id = waiting.Id.ToString();
            var at = DateTimeOffset.FromUnixTimeMilliseconds(waiting.Id.Milliseconds);
            var served = waiting.Served is { } request
                ? await inputs.WriteAsync(values.Count, waiting.Version, request, cancellationToken)
                : null;
            for (var row = 0; row < values.Count; row++)
            {
                if (served is null || served[row].Json is not null)
                    rows.Add(
                        new(id, row, waiting.Version.Version, waiting.Reference, at, values[row])
                        {
                            Inputs = served?[row].Json,
                            Key = served?[row].Key,
                        }
                    );
            }
        }
        if (rows.Count == 0)
            return;

        // A retry after an unconfirmed commit skips the existing rows.
        await store.AddAsync(model, policy.WindowSeconds, rows, cancellationToken);
        _retention.Count(model, newest, rows.Count);
        if (QualityPolicies.RetrainingOf(newest) is not { } retraining)
            return;

        foreach (var observer in observers)
            observer.NotePredictions(model, retraining, rows[^1].Version, rows.Count);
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
}
