using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Serving.Statistics;

namespace OrleansMl.Core.Tests.Serving.Statistics;

public sealed class VersionCountersTests
{
    [Fact]
    public void Calls_of_the_last_five_minutes_are_counted_separately_from_the_total()
    {
        var time = new FakeTimeProvider();
        var counters = new VersionCounters(new ModelVersionId("churn", 1), time);
        var millisecond = time.TimestampFrequency / 1000;
        counters.RecordFailure(millisecond);
        for (var minute = 0; minute < 7; minute++)
        {
            for (var i = 0; i < 100; i++)
                counters.RecordSuccess(0, (minute == 0 ? 100 : 2) * millisecond);
            time.Advance(TimeSpan.FromMinutes(1));
        }
        counters.RecordSuccess(0, 2 * millisecond);

        var read = counters.Read();

        Assert.Equal((701, 1), (read.Success.Count, read.Fail.Count));
        Assert.Equal((401, 0), (read.Recent.Answered.Count, read.Recent.Failed));
        Assert.InRange(read.Recent.SlowestNanoseconds, 1_800_000, 2_200_000);
        time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(default, counters.Read().Recent);
    }
}
