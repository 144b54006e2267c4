using System.IO.Pipelines;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Sockets;

/// <summary>
/// Schedules sends on a loop thread: immediately, or together after the last of several responses is written. Sending them one by one would
/// wake each client to compete for the loop's core, and its next request would arrive unbatched.
/// </summary>
internal sealed class SendTurn(RequestThread thread) : PipeScheduler
{
    private readonly Queue<(Action<object?> Send, object? State)> _held = new();
    private bool _holds;

    /// <summary>Starts deferring sends. Loop thread only.</summary>
    public void Hold() => _holds = true;

    /// <summary>Flushes deferred sends and stops deferring. Loop thread only.</summary>
    public void Release()
    {
        _holds = false;
        while (_held.TryDequeue(out var next))
            next.Send(next.State);
    }

    public override void Schedule(Action<object?> action, object? state)
    {
        ArgumentNullException.ThrowIfNull(action);
        if (RequestThread.Current == thread && _holds)
            _held.Enqueue((action, state));
        else
            action(state);
    }
}
