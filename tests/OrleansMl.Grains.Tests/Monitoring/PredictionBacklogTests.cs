using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Grains.Tests.Monitoring;

public sealed class PredictionBacklogTests
{
    private static readonly InferenceRequest Request = new() { Inputs = [] };

    [Fact]
    public async Task A_hanging_database_delays_callers_once_until_it_has_recovered()
    {
        var time = new FakeTimeProvider();
        var backlog = new PredictionBacklog(new() { QueuedCalls = 1 }, time);
        backlog.Add(bytes: 1);

        var waiting = backlog.WaitForCapacityAsync(Request);
        Assert.False(waiting.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(1));
        await waiting;

        Assert.False(backlog.Admits(Request, bytes: 1));
        Assert.True(backlog.WaitForCapacityAsync(Request).IsCompleted);

        backlog.Remove(calls: 1, bytes: 1);
        backlog.Add(bytes: 1);
        Assert.True(backlog.Admits(Request, bytes: 1));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(1, 50_000)]
    public void A_call_that_may_not_wait_is_not_admitted_to_a_full_backlog(
        int waitSeconds,
        long timeout
    )
    {
        var options = new WatchOptions
        {
            QueuedCalls = 1,
            MaxStorageWait = TimeSpan.FromSeconds(waitSeconds),
        };
        var backlog = new PredictionBacklog(options, new FakeTimeProvider());
        var request = Request with { Parameters = new() { TimeoutMicroseconds = timeout } };
        Assert.True(backlog.Admits(request, bytes: 1));

        backlog.Add(bytes: 1);

        Assert.False(backlog.Admits(request, bytes: 1));
        Assert.True(backlog.WaitForCapacityAsync(request).IsCompleted);
    }
}
