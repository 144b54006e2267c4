namespace OrleansMl.Federated.Updates;

/// <summary>A FIFO work queue for the aggregation threads. Thread-safe.</summary>
internal sealed class FoldingQueue
{
    // A plain object, because Lock does not support Monitor.Wait.
    private readonly object _gate = new();
    private readonly Queue<Action> _work = new();
    private bool _closed;

    /// <summary>Enqueues work, which must not throw.</summary>
    /// <returns>False when the queue is closed.</returns>
    public bool Add(Action work)
    {
        lock (_gate)
        {
            if (_closed)
                return false;
            _work.Enqueue(work);
            Monitor.Pulse(_gate);
            return true;
        }
    }

    /// <summary>Waits for work; null when the queue is closed and empty.</summary>
    public Action? Take()
    {
        lock (_gate)
        {
            while (_work.Count == 0)
            {
                if (_closed)
                    return null;
                Monitor.Wait(_gate);
            }
            return _work.Dequeue();
        }
    }

    /// <summary>Stops accepting work. Queued work still runs.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
            Monitor.PulseAll(_gate);
        }
    }
}
