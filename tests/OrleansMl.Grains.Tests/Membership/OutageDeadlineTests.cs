using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Tests.Membership;

public sealed class OutageDeadlineTests
{
    private static readonly LinkStatus Outage = new()
    {
        Outage = "Silo a cannot reach the database.",
    };

    private readonly FakeTimeProvider _time = new();
    private readonly ClusterLinks _links = new();
    private readonly TaskCompletionSource _operation = new();

    [Fact]
    public async Task A_request_waits_without_limit_until_a_link_breaks_and_then_is_not_retried()
    {
        OutageDeadline.Begin(_links, _time);
        var calls = 0;
        var request = GrainRetry.CallAsync(
            async () =>
            {
                calls++;
                await OutageDeadline.LimitAsync(_operation.Task);
                return 0;
            },
            _time,
            TestContext.Current.CancellationToken
        );
        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(request.IsCompleted);

        _links.Update(Outage);

        var error = await Assert.ThrowsAsync<UnavailableException>(() => request);
        Assert.Contains("Silo a cannot reach the database.", error.Message);
        Assert.Equal(1, calls);
    }

    [Theory]
    [InlineData(7, true)]
    [InlineData(60, false)]
    public async Task A_request_that_met_an_outage_keeps_its_deadline_unless_it_is_a_long_one(
        int seconds,
        bool expires
    )
    {
        _links.Update(Outage);
        OutageDeadline.Begin(_links, _time);
        var first = new TaskCompletionSource();
        var served = OutageDeadline.LimitAsync(first.Task);
        first.SetResult();
        await served;
        _links.Update(new());
        _time.Advance(TimeSpan.FromSeconds(seconds));

        var second = OutageDeadline.LimitAsync(_operation.Task);
        _time.Advance(TimeSpan.FromSeconds(3));
        if (!expires)
            _operation.SetResult();

        Assert.Equal(expires, await Record.ExceptionAsync(() => second) is UnavailableException);
    }

    [Fact]
    public async Task A_request_during_an_outage_gets_seven_seconds_even_if_the_link_recovers()
    {
        _links.Update(Outage);
        OutageDeadline.Begin(_links, _time);
        var quick = new TaskCompletionSource();
        var served = OutageDeadline.LimitAsync(quick.Task);
        var stuck = OutageDeadline.LimitAsync(_operation.Task);

        _time.Advance(TimeSpan.FromSeconds(6));
        quick.SetResult();
        await served;
        _links.Update(new LinkStatus());
        _time.Advance(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAsync<UnavailableException>(() => stuck);
    }

    [Fact]
    public void Background_work_has_no_deadline()
    {
        _links.Update(Outage);

        Assert.Same(_operation.Task, OutageDeadline.LimitAsync(_operation.Task));
    }
}
