namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// A thread that reads requests from sockets. Request continuations are posted back to it, so a response needs no third thread; a pool thread
/// would spin looking for work and compete with the models.
/// </summary>
public abstract class RequestThread
{
    // After this many consecutive calls for one model, other calls on this thread are rare enough to tolerate a longer wait.
    internal const int DedicatedAfterCalls = 64;

    [ThreadStatic]
    private static RequestThread? _current;

    private int _last;
    private int _consecutiveCalls;

    /// <summary>The current request thread, or null on any other thread.</summary>
    public static RequestThread? Current => _current;

    /// <summary>Queues work on this thread, or on the thread pool if it has exited. The work must be quick and must not throw.</summary>
    public abstract void Post(IThreadPoolWorkItem work);

    /// <summary>Records a call that this thread read.</summary>
    /// <param name="model">A number that identifies the model.</param>
    /// <returns>Whether the thread has recently read only this model's calls, so that it can run them inline without delaying others.</returns>
    public bool IsDedicatedTo(int model)
    {
        _consecutiveCalls =
            _last == model ? Math.Min(_consecutiveCalls + 1, DedicatedAfterCalls) : 0;
        _last = model;
        return _consecutiveCalls == DedicatedAfterCalls;
    }

    /// <summary>Binds this instance to the calling thread.</summary>
    protected void Enter() => _current = this;
}
