using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Grains.Tests.Flows;

/// <summary>Simulates a suspended machine, whose clock advances while its timers do not. Meant for a caller that waits repeatedly.</summary>
internal sealed class SleepingTime : TimeProvider
{
    private readonly FakeTimeProvider _awake = new();
    private readonly Channel<TimeSpan> _waits = Channel.CreateUnbounded<TimeSpan>();
    private TimeSpan _slept;

    public override long TimestampFrequency => _awake.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _awake.GetUtcNow() + _slept;

    public override long GetTimestamp() => _awake.GetTimestamp();

    public override ITimer CreateTimer(
        TimerCallback callback,
        object? state,
        TimeSpan dueTime,
        TimeSpan period
    )
    {
        var timer = _awake.CreateTimer(callback, state, dueTime, period);
        _waits.Writer.TryWrite(dueTime);
        return timer;
    }

    /// <summary>Ends the wait after a sleep, and returns when the next one has begun.</summary>
    public async Task WakeAsync(TimeSpan slept)
    {
        var wait = await _waits.Reader.ReadAsync(GrainCluster.Cancel);
        _slept += slept;
        _awake.Advance(wait);
        await _waits.Reader.WaitToReadAsync(GrainCluster.Cancel);
    }
}
