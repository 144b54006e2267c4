using System.Runtime.CompilerServices;

namespace OrleansMl.Services.Membership;

/// <summary>Notices outgoing grain calls that stay unanswered, because one of them may be waiting on a broken link.</summary>
internal sealed class SlowCalls
{
    // Counting the pending calls of each period avoids a timer or a list entry per call.
    private readonly List<StrongBox<int>> _earlier = [];
    private volatile StrongBox<int> _current = new();

    /// <summary>Counts a call until it ends. Thread-safe.</summary>
    public void Track(Task call)
    {
        if (call.IsCompleted)
            return;

        var pending = _current;
        Interlocked.Increment(ref pending.Value);
        _ = call.ContinueWith(
            static (_, pending) => Interlocked.Decrement(ref ((StrongBox<int>)pending!).Value),
            pending,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
    }

    /// <summary>Ends a period, and returns whether a call from before that period is still pending. It has one caller.</summary>
    public bool EndPeriod()
    {
        _earlier.RemoveAll(pending => Volatile.Read(ref pending.Value) == 0);
        var isAnySlow = _earlier.Count > 0;

        _earlier.Add(_current);
        _current = new();
        return isAnySlow;
    }
}
