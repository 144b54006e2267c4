namespace OrleansMl.Silo.Operations;

/// <summary>
/// The due times of a few periodic timers. Those with a period of whole seconds tick together, so their first tick is up to a second late.
/// Others keep their phase: Orleans takes a late tick of its fastest timer for a stalled process. Not thread-safe.
/// </summary>
internal sealed class TimerSchedule<TTimer>
    where TTimer : notnull
{
    private const long Second = TimeSpan.TicksPerSecond;

    private readonly Dictionary<TTimer, (long Due, long Period)> _timers = [];

    /// <param name="period">Zero or less for a single tick.</param>
    public void Set(TTimer timer, TimeSpan now, TimeSpan dueTime, TimeSpan period)
    {
        var due = (now + dueTime).Ticks;
        if (dueTime.Ticks >= Second && period.Ticks > 0 && period.Ticks % Second == 0)
            due = (due + Second - 1) / Second * Second;
        _timers[timer] = (due, period.Ticks);
    }

    public void Remove(TTimer timer) => _timers.Remove(timer);

    /// <summary>Fires each due timer once, however many ticks it has missed, and returns when the next one is due.</summary>
    public TimeSpan Fire(TimeSpan now, Action<TTimer> fire)
    {
        var next = long.MaxValue;
        foreach (var (timer, (due, period)) in _timers)
        {
            if (due > now.Ticks)
            {
                next = Math.Min(next, due);
                continue;
            }

            fire(timer);
            if (period <= 0)
            {
                _timers.Remove(timer);
                continue;
            }

            var following = now.Ticks + period - ((now.Ticks - due) % period);
            _timers[timer] = (following, period);
            next = Math.Min(next, following);
        }

        return TimeSpan.FromTicks(next);
    }
}
