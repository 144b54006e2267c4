using Microsoft.Extensions.Time.Testing;
using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Tests;

public sealed class RateTableTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_caller_gets_its_burst_and_then_its_rate()
    {
        var table = new RateTable(2, 16, _time);

        Assert.Equal(20, Enumerable.Range(0, 100).Count(_ => table.Take(5) == TimeSpan.Zero));
        Assert.Equal(0.5, table.Take(5).TotalSeconds, 0.01);
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(6, Enumerable.Range(0, 100).Count(_ => table.Take(5) == TimeSpan.Zero));
    }

    [Fact]
    public void One_callers_requests_never_cause_another_callers_rejection()
    {
        var table = new RateTable(1, 4, _time);

        for (var i = 0; i < 1000; i++)
            table.Take(1);

        // Some of them share its slot.
        for (var other = 2UL; other < 100; other++)
            Assert.Equal(TimeSpan.Zero, table.Take(other));
    }
}
