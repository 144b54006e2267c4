namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Runs an action once after a timeout. Once Dispose returns, the action is not running and never will.</summary>
internal sealed class Deadline : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Action _action;
    private readonly ITimer _timer;
    private bool _ended;

    public Deadline(TimeProvider time, TimeSpan after, Action action)
    {
        _action = action;
        _timer = time.CreateTimer(
            static state => ((Deadline)state!).Fire(),
            this,
            after,
            Timeout.InfiniteTimeSpan
        );
    }

    /// <summary>Whether the timeout elapsed.</summary>
    public bool Passed { get; private set; }

    public void Dispose()
    {
        lock (_lock)
            _ended = true;
        _timer.Dispose();
    }

    private void Fire()
    {
        // Run under the lock, because the action's resources are freed once Dispose returns.
        lock (_lock)
        {
            if (_ended)
                return;
            _ended = true;
            Passed = true;
            _action();
        }
    }
}
