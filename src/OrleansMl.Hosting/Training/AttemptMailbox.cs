using System.Threading.Channels;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training;

/// <summary>
/// Buffers worker messages not yet reported to the run. Holds a bounded number of metric points, beyond which the writer waits, and only the
/// latest checkpoint, which supersedes unacknowledged ones. Single writer, single reader.
/// </summary>
internal sealed class AttemptMailbox(int maxPendingPoints, Action<WorkerCheckpoint> onSuperseded)
{
    private const int MaxPointsPerReport = 1_000;
    private readonly Lock _lock = new();
    private readonly Channel<byte> _arrived = Channel.CreateBounded<byte>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly Queue<MetricPoint> _points = new();
    private TrainingProgress? _progress;
    private WorkerCheckpoint? _checkpoint;
    private DiagnosticsUpdate? _diagnostics;
    private TaskCompletionSource _room = Completed();

    /// <summary>Completes when there is capacity for more points.</summary>
    public Task Room
    {
        get
        {
            lock (_lock)
                return _room.Task;
        }
    }

    /// <summary>Adds progress and points.</summary>
    public void Add(WorkerProgress message)
    {
        lock (_lock)
        {
            _progress = message.Progress;
            _diagnostics = message.Diagnostics ?? _diagnostics;
            foreach (var point in message.Points)
                _points.Enqueue(point);
            if (_points.Count >= maxPendingPoints && _room.Task.IsCompleted)
                _room = new TaskCompletionSource(
                    TaskCreationOptions.RunContinuationsAsynchronously
                );
        }
        _arrived.Writer.TryWrite(0);
    }

    /// <summary>Adds a checkpoint, replacing any pending one.</summary>
    public void Add(WorkerCheckpoint message)
    {
        WorkerCheckpoint? superseded;
        lock (_lock)
        {
            superseded = _checkpoint;
            _checkpoint = message;
        }
        if (superseded is not null)
            onSuperseded(superseded);
        _arrived.Writer.TryWrite(0);
    }

    /// <summary>Marks the end of the messages.</summary>
    public void Complete() => _arrived.Writer.TryComplete();

    /// <summary>
    /// Takes the next batch, or returns null once the mailbox is completed and empty. Points are delivered before the checkpoint that followed
    /// them, so a resumed run has all points up to its checkpoint.
    /// </summary>
    public async ValueTask<Batch?> TakeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (DequeueBatch() is { } batch)
                return batch;
            if (!await _arrived.Reader.WaitToReadAsync(cancellationToken))
                return DequeueBatch();
            _arrived.Reader.TryRead(out _);
        }
    }

    private Batch? DequeueBatch()
    {
        lock (_lock)
        {
            if (_progress is null && _checkpoint is null)
                return null;
            var progress = _progress;
            var points = new List<MetricPoint>(Math.Min(_points.Count, MaxPointsPerReport));
            while (points.Count < MaxPointsPerReport && _points.TryDequeue(out var point))
                points.Add(point);
            if (_points.Count < maxPendingPoints)
                _room.TrySetResult();
            if (_points.Count > 0)
                return new Batch(progress, points, null);
            _progress = null;
            var checkpoint = _checkpoint;
            _checkpoint = null;
            var diagnostics = _diagnostics;
            _diagnostics = null;
            return new Batch(progress, points, checkpoint, diagnostics);
        }
    }

    private static TaskCompletionSource Completed()
    {
        var source = new TaskCompletionSource();
        source.SetResult();
        return source;
    }

    /// <summary>A batch of worker messages.</summary>
    /// <param name="Progress">Null when there is only a checkpoint.</param>
    /// <param name="Points">At most 1,000.</param>
    /// <param name="Checkpoint">The checkpoint to store after the points are reported.</param>
    /// <param name="Diagnostics">New results of the diagnostics, if there are any.</param>
    internal sealed record Batch(
        TrainingProgress? Progress,
        IReadOnlyList<MetricPoint> Points,
        WorkerCheckpoint? Checkpoint,
        DiagnosticsUpdate? Diagnostics = null
    );
}
