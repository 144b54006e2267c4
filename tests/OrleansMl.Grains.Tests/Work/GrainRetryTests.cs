using OrleansMl.Contracts;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Work;

public sealed class GrainRetryTests
{
    private readonly SkippingClock _time = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_outage_gets_ten_attempts_with_doubling_delays_and_then_its_own_error()
    {
        var outage = new UnavailableException("The silo has left.");

        var error = await Assert.ThrowsAsync<UnavailableException>(() =>
            GrainRetry.CallAsync<int>(() => throw outage, _time, Cancel)
        );

        Assert.Same(outage, error);
        Assert.Equal(
            [100, 200, 400, 800, 1_600, 3_200, 6_400, 12_800, 25_600],
            _time.Delays.Select(delay => delay.TotalMilliseconds)
        );
    }

    [Fact]
    public async Task A_conflict_is_not_retried()
    {
        await Assert.ThrowsAsync<ConflictException>(() =>
            GrainRetry.CallAsync<int>(() => throw new ConflictException("Taken."), _time, Cancel)
        );

        Assert.Empty(_time.Delays);
    }

    [Fact]
    public async Task Retries_run_on_the_scheduler_of_the_calling_grain()
    {
        var grain = new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler;
        List<TaskScheduler> schedulers = [];

        await Task
            .Factory.StartNew(
                () => GrainRetry.CallAsync(FailTwiceAsync, _time, Cancel),
                Cancel,
                TaskCreationOptions.None,
                grain
            )
            .Unwrap();

        Assert.Equal([grain, grain, grain], schedulers);

        async Task<int> FailTwiceAsync()
        {
            schedulers.Add(TaskScheduler.Current);
            await Task.Yield();
            return schedulers.Count < 3 ? throw new TimeoutException() : 0;
        }
    }

    /// <summary>Records each delay, and ends it on the thread pool without waiting.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        public List<TimeSpan> Delays { get; } = [];

        public override ITimer CreateTimer(
            TimerCallback callback,
            object? state,
            TimeSpan dueTime,
            TimeSpan period
        )
        {
            Delays.Add(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(1), period);
        }
    }
}
