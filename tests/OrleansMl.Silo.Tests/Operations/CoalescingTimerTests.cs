using OrleansMl.Silo.Operations;

namespace OrleansMl.Silo.Tests.Operations;

public sealed class CoalescingTimerTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(5);

    private readonly TimerSchedule<int> _schedule = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void Timers_that_start_at_different_times_share_one_wake_up_per_second()
    {
        int[] periods = [1, 1, 1, 2, 5, 10];
        foreach (var (timer, seconds) in periods.Index())
            _schedule.Set(timer, (timer + 1) * 0.13 * Second, seconds * Second, seconds * Second);

        List<(int Timer, TimeSpan At)> ticks = [];
        for (var now = Second; now <= 61 * Second; )
            now = _schedule.Fire(now, timer => ticks.Add((timer, now)));

        Assert.Equal(60, ticks.DistinctBy(tick => tick.At).Count());
        Assert.Equal(
            periods.Select(seconds => 60 / seconds),
            periods.Select((_, timer) => ticks.Count(tick => tick.Timer == timer))
        );
    }

    [Fact]
    public void A_fast_timer_keeps_its_phase_and_fires_once_after_a_stall()
    {
        var period = TimeSpan.FromMilliseconds(100);
        _schedule.Set(0, Short, period, period);
        var ticks = 0;

        Assert.Equal(Short + period, _schedule.Fire(period, _ => ticks++));
        Assert.Equal(Short + (10 * Second), _schedule.Fire(10 * Second, _ => ticks++));
        Assert.Equal(1, ticks);
    }

    [Fact]
    public void A_timer_without_a_period_fires_once_and_a_removed_one_never()
    {
        _schedule.Set(0, TimeSpan.Zero, Short, Timeout.InfiniteTimeSpan);
        _schedule.Set(1, TimeSpan.Zero, Short, Short);
        _schedule.Remove(1);
        List<int> fired = [];

        Assert.Equal(TimeSpan.MaxValue, _schedule.Fire(Second, fired.Add));
        _schedule.Fire(2 * Second, fired.Add);

        Assert.Equal([0], fired);
    }

    [Fact]
    public async Task A_periodic_timer_ticks_after_its_period_is_shortened()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromDays(40), CoalescingTimeProvider.Instance);

        timer.Period = Short;

        for (var i = 0; i < 3; i++)
            Assert.True(await timer.WaitForNextTickAsync(Token));
    }

    [Fact]
    public async Task A_callback_runs_on_the_thread_pool_in_the_context_of_its_creator()
    {
        var local = new AsyncLocal<string> { Value = "creator" };
        var seen = new TaskCompletionSource<(string?, bool)>(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        var timer = CoalescingTimeProvider.Instance.CreateTimer(
            _ => seen.TrySetResult((local.Value, Thread.CurrentThread.IsThreadPoolThread)),
            state: null,
            Short,
            Short
        );

        Assert.Equal(("creator", true), await seen.Task.WaitAsync(Token));
        await timer.DisposeAsync();
        Assert.False(timer.Change(Short, Short));
    }
}
