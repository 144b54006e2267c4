using Microsoft.Extensions.Time.Testing;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Tests.Operations;

public sealed class GroupLingerTests
{
    [Theory]
    [InlineData(3, 0, 0)]
    [InlineData(64, 0, 2)]
    [InlineData(64, 4, 5)]
    [InlineData(16, 100, 4)]
    [InlineData(1_000, 100, 10)]
    public async Task A_writer_waits_while_callers_arrive_up_to_a_limit_that_grows_with_their_number(
        int served,
        int arrivalMilliseconds,
        int expectedMilliseconds
    )
    {
        var time = new SkippingClock();
        var began = time.GetTimestamp();

        await GroupLinger.WaitAsync(
            served,
            commit: TimeSpan.FromMilliseconds(2),
            () => Math.Min(Elapsed(), arrivalMilliseconds),
            time
        );

        Assert.Equal(expectedMilliseconds, Elapsed());

        int Elapsed() => (int)time.GetElapsedTime(began).TotalMilliseconds;
    }

    private sealed class SkippingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(
            TimerCallback callback,
            object? state,
            TimeSpan dueTime,
            TimeSpan period
        )
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }
}
