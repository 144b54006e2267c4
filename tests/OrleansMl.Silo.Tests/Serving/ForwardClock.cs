namespace OrleansMl.Silo.Tests.Serving;

/// <summary>A running clock that a test can set forward. Timers keep their real periods.</summary>
internal sealed class ForwardClock : TimeProvider
{
    private long _aheadTicks;

    public override DateTimeOffset GetUtcNow() =>
        System.GetUtcNow().AddTicks(Interlocked.Read(ref _aheadTicks));

    public void SkipTo(DateTimeOffset time) =>
        Interlocked.Add(ref _aheadTicks, Math.Max(0, (time - GetUtcNow()).Ticks));
}
