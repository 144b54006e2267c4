namespace OrleansMl.Federated.Devices;

/// <summary>Runs an action one second after the first of any number of requests. Thread-safe.</summary>
internal sealed class DelayedFlush : IDisposable
{
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly ITimer _timer;
    private int _isScheduled;

    public DelayedFlush(TimeProvider time, Action flush) =>
        _timer = time.CreateTimer(
            _ =>
            {
                Volatile.Write(ref _isScheduled, 0);
                flush();
            },
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );

    /// <summary>Schedules the action unless it is already scheduled. Does nothing after disposal.</summary>
    public void Request()
    {
        // The flag is set first, because the timer may fire before Change returns.
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
            _timer.Change(Delay, Timeout.InfiniteTimeSpan);
    }

    public void Dispose() => _timer.Dispose();
}
