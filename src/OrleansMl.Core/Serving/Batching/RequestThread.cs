namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// A thread that reads requests from their sockets. What another thread did for a request goes on here, so that its answer needs no third
/// thread, which would first look for work for a while, as the pool's do, beside the models.
/// </summary>
public abstract class RequestThread
{
    // So many calls of one model in a row: others come too rarely to this thread to mind a longer wait.
    internal const int DevotedAfter = 64;

    [ThreadStatic]
    private static RequestThread? _current;

    private int _last;
    private int _inARow;

    /// <summary>This thread, when it is one; else null.</summary>
    public static RequestThread? Current => _current;

    /// <summary>Does work there soon; on the thread pool, when the thread has ended. The work must be quick and not throw.</summary>
    public abstract void Post(IThreadPoolWorkItem work);

    /// <summary>Notes a call that this thread read.</summary>
    /// <param name="model">A number of the model's own.</param>
    /// <returns>Whether it has read this model's alone for a while, so that it may run them itself: nothing else waits for it.</returns>
    public bool IsDedicatedTo(int model)
    {
        _inARow = _last == model ? Math.Min(_inARow + 1, DevotedAfter) : 0;
        _last = model;
        return _inARow == DevotedAfter;
    }

    /// <summary>Says that the calling thread is this one.</summary>
    protected void Enter() => _current = this;
}
