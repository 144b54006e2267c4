namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// The requests that a socket thread found in one poll. Their work can be deferred until all are read, then run together on that thread. Used
/// by one thread at a time.
/// </summary>
public sealed class RequestBurst
{
    [ThreadStatic]
    private static RequestBurst? _current;

    private readonly List<IBurstWork> _work = [];

    /// <summary>The burst that this thread is reading, or null if there are no other requests to wait for.</summary>
    public static RequestBurst? Current => _current;

    /// <summary>The work deferred to the end of the burst.</summary>
    public IReadOnlyList<IBurstWork> Work => _work;

    /// <summary>Makes this the calling thread's current burst.</summary>
    public void Begin() => _current = this;

    /// <summary>Defers work to the end of the burst.</summary>
    public void Add(IBurstWork work) => _work.Add(work);

    /// <summary>Ends the burst and runs its deferred work. Any follow-up work is not deferred again.</summary>
    /// <exception cref="InvalidOperationException">Another thread began the burst, and would wait forever.</exception>
    public void End()
    {
        if (_current != this)
            throw new InvalidOperationException(
                "A RequestBurst must end on the thread that started it. Do not use 'await' between its start and its end."
            );
        _current = null;
        try
        {
            // Work items do not throw; they report failures to their callers.
            foreach (var work in _work)
                work.Run();
        }
        finally
        {
            _work.Clear();
        }
    }
}
