using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Monitoring;

/// <summary>
/// Limits the predictions that await storage. At the limit, callers are slowed to the pace of the database. If the database fails or
/// stalls, their predictions are rejected instead, so that serving continues. Thread-safe.
/// </summary>
internal sealed class PredictionBacklog(WatchOptions options, TimeProvider time)
{
    private const double FlushFraction = 0.1;

    private TaskCompletionSource _freed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isStalled;
    private int _calls;
    private long _bytes;

    /// <summary>Whether a write should begin before its period is over.</summary>
    public bool NeedsFlush => Reaches(FlushFraction);

    /// <summary>Checks whether a prediction may be added. Each waiting caller can exceed the limit by its own prediction.</summary>
    public bool Admits(InferenceRequest request, long bytes) =>
        bytes <= options.QueuedBytes && (!Reaches(1) || MayWait(request));

    public void Add(long bytes)
    {
        Interlocked.Increment(ref _calls);
        Interlocked.Add(ref _bytes, bytes);
    }

    public void Remove(int calls, long bytes)
    {
        Interlocked.Add(ref _calls, -calls);
        Interlocked.Add(ref _bytes, -bytes);
        if (Reaches(1))
            return;

        _isStalled = false;
        ReleaseCallers();
    }

    /// <summary>Keeps callers from waiting until a write has freed capacity.</summary>
    public void MarkStalled()
    {
        _isStalled = true;
        ReleaseCallers();
    }

    public async Task WaitForCapacityAsync(InferenceRequest request)
    {
        // Read before the checks, so that a write that ends after them is not missed.
        var freed = Volatile.Read(ref _freed).Task;
        if (!Reaches(1) || !MayWait(request))
            return;

        await freed
            .WaitAsync(options.MaxStorageWait, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!freed.IsCompleted)
            MarkStalled();
    }

    private bool Reaches(double fraction) =>
        Volatile.Read(ref _calls) >= fraction * options.QueuedCalls
        || Volatile.Read(ref _bytes) >= fraction * options.QueuedBytes;

    private bool MayWait(InferenceRequest request)
    {
        var wait = options.MaxStorageWait.TotalMicroseconds;
        var timeout = request.Parameters.TimeoutMicroseconds;
        return !_isStalled && wait > 0 && (timeout == 0 || timeout > wait);
    }

    private void ReleaseCallers() =>
        Interlocked
            .Exchange(ref _freed, new(TaskCreationOptions.RunContinuationsAsynchronously))
            .SetResult();
}
