using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Monitoring;

/// <summary>One model's unstored predictions. The callers that arrive during one write share the next. Thread-safe.</summary>
/// <param name="write">Stores predictions, and removes each from the list once it is stored. It must not throw.</param>
internal sealed class PredictionQueue(Func<List<QueuedPrediction>, Task> write)
{
    private static readonly Task<bool> Stored = Task.FromResult(true);

    private readonly Lock _lock = new();
    private List<QueuedPrediction> _queued = [];
    private TaskCompletionSource<bool>? _current;
    private TaskCompletionSource<bool>? _next;
    private bool _isWriting;
    private int _waiters;
    private volatile bool _isBehind;

    /// <summary>Whether the last write has failed or the current one has stalled, so that answered predictions may be unstored.</summary>
    public bool IsBehind => _isBehind;

    public void MarkBehind() => _isBehind = true;

    public void Add(QueuedPrediction prediction)
    {
        lock (_lock)
            _queued.Add(prediction);
    }

    /// <summary>Writes the predictions that have been added so far, and returns whether all are stored. The others stay for the next call.</summary>
    public Task<bool> FlushAsync()
    {
        lock (_lock)
        {
            if (_queued.Count == 0)
            {
                _isBehind &= _current is not null;
                return _current?.Task ?? Stored;
            }

            _waiters++;
            _next ??= new(TaskCreationOptions.RunContinuationsAsynchronously);

            // The writer serves all callers, so it must not inherit the first one's deadline or trace.
            if (!_isWriting)
                ThreadPool.UnsafeQueueUserWorkItem(
                    static queue => _ = queue.DrainAsync(),
                    this,
                    preferLocal: false
                );
            _isWriting = true;
            return _next.Task;
        }
    }

    private async Task DrainAsync()
    {
        while (Take() is var (predictions, waiters))
        {
            var began = TimeProvider.System.GetTimestamp();
            await write(predictions);
            lock (_lock)
            {
                _queued.InsertRange(0, predictions);
                _isBehind = predictions.Count > 0;
                _current!.SetResult(predictions.Count == 0);
                _current = null;
            }

            await GroupLinger.WaitAsync(
                waiters,
                TimeProvider.System.GetElapsedTime(began),
                () => Volatile.Read(ref _waiters),
                TimeProvider.System
            );
        }
    }

    /// <summary>Returns null if nobody waits. The next flush then starts a new writer.</summary>
    private (List<QueuedPrediction>, int Waiters)? Take()
    {
        lock (_lock)
        {
            _isWriting = _next is not null;
            if (!_isWriting)
                return null;

            var taken = (_queued, _waiters);
            _current = _next;
            _next = null;
            _queued = [];
            _waiters = 0;
            return taken;
        }
    }
}
