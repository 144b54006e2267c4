namespace OrleansMl.Grains.Tests.Operations;

/// <summary>Runs Orleans' reminder service on a fake clock, with timers that never fire early.</summary>
/// <remarks>
/// Task.Delay rounds down to milliseconds, and the service then spins until its randomly chosen due time. A fake clock cannot advance
/// while one of its callbacks is running, so the service would spin forever.
/// </remarks>
internal sealed class ReminderClock(TimeProvider clock) : TimeProvider
{
    public override long TimestampFrequency => clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override long GetTimestamp() => clock.GetTimestamp();

    public override ITimer CreateTimer(
        TimerCallback callback,
        object? state,
        TimeSpan dueTime,
        TimeSpan period
    )
    {
        var margin = TimeSpan.FromMilliseconds(dueTime > TimeSpan.Zero ? 1 : 0);
        return clock.CreateTimer(callback, state, dueTime + margin, period);
    }
}
