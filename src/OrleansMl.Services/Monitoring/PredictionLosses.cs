using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Monitoring;

/// <summary>Reports predictions that were served but not stored: in a metric, in one log entry per model and period, and in health. Thread-safe.</summary>
internal sealed partial class PredictionLosses(TimeProvider time, ILogger<PredictionLog> logger)
{
    private static readonly TimeSpan ProblemDuration = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _overflows = new();
    private readonly ConcurrentDictionary<string, (long Count, Exception Error)> _unwritable =
        new();
    private readonly ConcurrentDictionary<string, long> _unstored = new();
    private volatile Failure? _latest;

    /// <summary>Describes a recent prediction that could not be written; null if there was none.</summary>
    public string? Problem =>
        _latest is { } latest && time.GetElapsedTime(latest.At) < ProblemDuration
            ? "Storing predictions for their ground truth failed within the last minute. The silo's log has the model and the cause."
            : null;

    /// <summary>Counts a prediction that found the queue full.</summary>
    public void AddOverflow(string model)
    {
        WatchTelemetry.Dropped.Add(1, GrainTelemetry.Tag("reason", "predictions"));
        _overflows.AddOrUpdate(model, 1, (_, count) => count + 1);
    }

    /// <summary>Counts a prediction that should have been stored before its response, and was not.</summary>
    public void AddUnstored(string model)
    {
        WatchTelemetry.Unstored.Add(1);
        _unstored.AddOrUpdate(model, 1, (_, count) => count + 1);
    }

    /// <summary>Counts a prediction that failed even when it was written alone.</summary>
    public void AddUnwritable(string model, Exception error)
    {
        WatchTelemetry.Dropped.Add(1, GrainTelemetry.Tag("reason", "unwritable"));
        _unwritable.AddOrUpdate(model, (1, error), (_, known) => (known.Count + 1, error));
        NoteFailure(error);
    }

    /// <summary>Reports a failed write in health, unless its cause is an outage, which other checks report.</summary>
    public void NoteFailure(Exception error)
    {
        if (!SiloFailures.IsSiloFailure(error))
            _latest = new(time.GetTimestamp());
    }

    /// <summary>Logs the losses since the last call.</summary>
    public Task LogAsync(CancellationToken cancellationToken)
    {
        foreach (var model in _overflows.Keys)
        {
            if (_overflows.TryRemove(model, out var count))
                LogOverflow(count, model);
        }

        foreach (var model in _unstored.Keys)
        {
            if (_unstored.TryRemove(model, out var count))
                LogUnstored(count, model);
        }

        foreach (var model in _unwritable.Keys)
        {
            if (_unwritable.TryRemove(model, out var lost))
                LogUnwritable(lost.Error, lost.Count, model);
        }
        return Task.CompletedTask;
    }

    [LoggerMessage(
        LogLevel.Warning,
        "{Count} predictions of model {Model} were served but not stored, so their ground truth cannot be joined. The database is unavailable or too slow: lower watch.quality.sample, or raise OrleansMl:Watch:QueuedCalls, QueuedBytes or MaxStorageWait."
    )]
    private partial void LogOverflow(long count, string model);

    [LoggerMessage(
        LogLevel.Error,
        "{Count} predictions of model {Model} could not be stored and were dropped, so their ground truth cannot be joined."
    )]
    private partial void LogUnwritable(Exception error, long count, string model);

    [LoggerMessage(
        LogLevel.Warning,
        "{Count} predictions of model {Model} were answered before they were stored, because the database is unavailable or too slow. A crash of this silo would lose them."
    )]
    private partial void LogUnstored(long count, string model);

    private sealed record Failure(long At);
}
