namespace OrleansMl.Silo.Operations;

/// <summary>
/// The system's clock, with periodic timers that share their wake-ups. Waking threads is most of what an idle silo does, and each tick of
/// a runtime timer wakes the timer thread about three times. Timers that fire once are the runtime's. Callbacks run on the thread pool.
/// </summary>
internal sealed class CoalescingTimeProvider : TimeProvider
{
    private readonly TimerSchedule<IThreadPoolWorkItem> _schedule = new();
    private readonly long _startedAt = System.GetTimestamp();

    private CoalescingTimeProvider() =>
        new Thread(Run) { IsBackground = true, Name = "Periodic timers" }.UnsafeStart();

    public static CoalescingTimeProvider Instance { get; } = new();

    private TimeSpan Now => GetElapsedTime(_startedAt);

    /// <inheritdoc/>
    public override ITimer CreateTimer(
        TimerCallback callback,
        object? state,
        TimeSpan dueTime,
        TimeSpan period
    )
    {
        if (period <= TimeSpan.Zero)
            return base.CreateTimer(callback, state, dueTime, period);

        var timer = new SharedTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private void Run()
    {
        lock (_schedule)
        {
            while (true)
            {
                var now = Now;
                var next = _schedule.Fire(now, static timer =>
                    ThreadPool.UnsafeQueueUserWorkItem(timer, preferLocal: false)
                );

                // Rounded up, because waking early would cost a second wake-up.
                var milliseconds = Math.Ceiling((next - now).TotalMilliseconds);
                Monitor.Wait(_schedule, (int)Math.Min(milliseconds, int.MaxValue));
            }
        }
    }

    private sealed class SharedTimer(
        CoalescingTimeProvider owner,
        TimerCallback callback,
        object? state
    ) : ITimer, IThreadPoolWorkItem
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();
        private volatile bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(dueTime, Timeout.InfiniteTimeSpan);
            ArgumentOutOfRangeException.ThrowIfLessThan(period, Timeout.InfiniteTimeSpan);
            lock (owner._schedule)
            {
                if (_isDisposed)
                    return false;

                if (dueTime == Timeout.InfiniteTimeSpan)
                    owner._schedule.Remove(this);
                else
                    owner._schedule.Set(this, owner.Now, dueTime, period);
                Monitor.Pulse(owner._schedule);
                return true;
            }
        }

        public void Execute()
        {
            if (_isDisposed)
                return;

            if (_context is null)
                callback(state);
            else
                ExecutionContext.Run(_context, callback.Invoke, state);
        }

        public void Dispose() => Stop();

        public ValueTask DisposeAsync()
        {
            Stop();
            return ValueTask.CompletedTask;
        }

        private void Stop()
        {
            lock (owner._schedule)
            {
                _isDisposed = true;
                owner._schedule.Remove(this);
            }
        }
    }
}
