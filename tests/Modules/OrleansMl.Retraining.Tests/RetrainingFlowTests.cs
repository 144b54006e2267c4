using Cronos;
using OrleansMl.Retraining.Core;

namespace OrleansMl.Retraining.Tests;

public sealed class RetrainingFlowTests
{
    [Fact]
    public void The_daily_cycles_of_many_models_are_spread_over_the_night()
    {
        var midnight = new DateTime(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);

        var starts = Enumerable
            .Range(0, 200)
            .Select(i => RetrainingFlow.Write($"shop-{i}").Split("cron: \"")[1].Split('"')[0])
            .Select(cron => CronExpression.Parse(cron).GetNextOccurrence(midnight)!.Value)
            .ToList();

        Assert.All(starts, start => Assert.InRange(start.Hour, 2, 5));
        Assert.InRange(starts.CountBy(start => start).Max(each => each.Value), 1, 6);
    }
}
