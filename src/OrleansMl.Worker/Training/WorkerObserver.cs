using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Worker.Training;

/// <summary>
/// Batches the engine's reports. The training thread normally just appends to a list. It sends directly to keep a checkpoint after its points,
/// or when the batch is full, so a slow silo causes backpressure instead of memory growth.
/// </summary>
internal sealed class WorkerObserver(WorkerChannel channel) : ITrainingObserver, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gathering = new();
    private readonly Lock _flushing = new();
    private List<MetricPoint> _points = [];
    private TrainingProgress? _progress;
    private TrainingProgress _latest = new()
    {
        Step = 0,
        TotalSteps = 0,
        Epoch = 0,
        Epochs = 0,
    };
    private DiagnosticsUpdate? _diagnostics;
    private long _step;
    private long _activity;
    private volatile bool _handOverRequested;

    /// <inheritdoc/>
    public CancellationToken Stop => _stop.Token;

    /// <inheritdoc/>
    public bool HandOverRequested => _handOverRequested;

    /// <summary>Optimizer steps done.</summary>
    public long Step => Volatile.Read(ref _step);

    /// <summary>A counter that increases with every engine report.</summary>
    public long Activity => Volatile.Read(ref _activity);

    /// <summary>Asks the engine to stop.</summary>
    public void RequestStop() => _stop.Cancel();

    /// <summary>Asks the engine for a checkpoint and then a stop.</summary>
    public void RequestHandOver() => _handOverRequested = true;

    /// <inheritdoc/>
    public void OnProgress(TrainingProgress progress, IReadOnlyList<MetricPoint> points)
    {
        bool full;
        lock (_gathering)
        {
            _latest = progress;
            _progress = progress;
            _points.AddRange(points);
            full = _points.Count >= WorkerProtocol.MaxPointsPerFrame;
        }
        Volatile.Write(ref _step, progress.Step);
        Interlocked.Increment(ref _activity);
        if (full)
            Flush();
    }

    /// <inheritdoc/>
    public void OnActivity() => Interlocked.Increment(ref _activity);

    /// <inheritdoc/>
    public void OnDiagnostics(DiagnosticsUpdate update)
    {
        lock (_gathering)
        {
            _diagnostics = update;
            _progress = _latest;
        }
    }

    /// <summary>Signals activity while the engine waits for other slots.</summary>
    public void Wait() => Interlocked.Increment(ref _activity);

    /// <inheritdoc/>
    public void OnCheckpoint(string path, long step)
    {
        Interlocked.Increment(ref _activity);
        Flush();
        channel.Send(new WorkerCheckpoint { Path = path, Step = step });
    }

    /// <summary>Sends the buffered reports in order.</summary>
    public void Flush()
    {
        lock (_flushing)
        {
            TrainingProgress? progress;
            List<MetricPoint> points;
            DiagnosticsUpdate? diagnostics;
            lock (_gathering)
            {
                progress = _progress;
                points = _points;
                _progress = null;
                _points = [];
                diagnostics = _diagnostics;
                _diagnostics = null;
            }
            if (progress is null)
                return;
            var sent = 0;
            do
            {
                var count = Math.Min(points.Count - sent, WorkerProtocol.MaxPointsPerFrame);
                channel.Send(
                    new WorkerProgress
                    {
                        Progress = progress,
                        Points = points.GetRange(sent, count),
                        Diagnostics = sent == 0 ? diagnostics : null,
                    }
                );
                sent += count;
            } while (sent < points.Count);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _stop.Dispose();
}
