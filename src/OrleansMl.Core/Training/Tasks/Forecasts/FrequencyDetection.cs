using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;
using static OrleansMl.Core.Training.Tasks.Forecasts.TimeGrid;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Finds the grid on which the times of some series lie.</summary>
internal static class FrequencyDetection
{
    /// <summary>The fraction of a unit by which a step may differ from a multiple of it, as a day of 23 hours does.</summary>
    private const double Jitter = 0.05;

    /// <summary>Returns the grid of the most frequent step, or of the shortest if only that fits all times. Null if no series has two times.</summary>
    /// <param name="series">Each series' times, in ascending order.</param>
    /// <param name="areDates">Whether the times are dates.</param>
    public static TimeGrid? Find(IReadOnlyList<IEnumerable<long>> series, bool areDates)
    {
        var steps = series
            .SelectMany(times => times.Zip(times.Skip(1), (earlier, later) => later - earlier))
            .Where(step => step > 0)
            .CountBy(step => step)
            .ToList();
        if (steps.Count == 0)
            return null;

        var all = series.SelectMany(times => times);
        var anchor = all.Max();
        var isWeekly = steps.TrueForAll(step => Round(step.Key) % Week == 0);
        var grids = steps
            .AggregateBy(step => GridOf(step.Key), 0, (count, step) => count + step.Value)
            .ToList();

        var usual = Refine(grids.MaxBy(grid => grid.Value).Key, all);
        var shortest = Refine(grids.MinBy(grid => grid.Key.Length()).Key, all);
        if (Fits(usual))
            return usual;
        return Fits(shortest)
            ? shortest
            : FindUneven(usual, all, isWeekly).FirstOrDefault(Fits, usual);

        bool Fits(TimeGrid grid) => all.All(time => grid.IndexOf(time) is not null);

        TimeGrid GridOf(long step) =>
            !areDates ? new(TimeUnit.Count, step, anchor)
            : !isWeekly && MonthsOf(step) is { } months ? new(TimeUnit.Month, months, anchor)
            : new(TimeUnit.Microsecond, Round(step), anchor);
    }

    /// <summary>Lists the calendars whose months, quarters or years begin on varying days.</summary>
    private static IEnumerable<TimeGrid> FindUneven(
        TimeGrid usual,
        IEnumerable<long> all,
        bool isWeekly
    )
    {
        if (usual.Unit is TimeUnit.Count || usual.Length() < 4 * Week)
            yield break;

        long[] times = [.. all.Distinct().Order()];
        var dates = Array.ConvertAll(times, DateOf);
        var rule = MonthRule.Find(dates);
        if (isWeekly && !dates.All(rule.Gives) && FiscalCycle.Find(times) is { } fiscal)
            yield return fiscal;

        // The last time may have moved into a neighboring month.
        var month = Enumerable
            .Range(-1, 3)
            .Select(months => DateOf(usual.Anchor + (months * 2 * Week)))
            .MinBy(date => (rule.DateIn(date) - dates[^1]).Duration());
        var day = month.AddDays(
            Math.Min(rule.Day, DateTime.DaysInMonth(month.Year, month.Month)) - month.Day
        );
        yield return new(
            TimeUnit.Month,
            (long)Math.Round(usual.Length() / MeanMonth),
            DatasetDates.Of(day)
        )
        {
            MonthDay = rule,
        };
    }

    private static int? MonthsOf(long step) =>
        Math.Round((double)step / Day) switch
        {
            >= 27 and <= 34 => 1,
            >= 58 and <= 64 => 2,
            >= 88 and <= 95 => 3,
            >= 179 and <= 186 => 6,
            >= 362 and <= 369 => 12,
            _ => null,
        };

    private static long Round(long step)
    {
        foreach (var unit in (ReadOnlySpan<long>)[Day, Hour, Minute, Second])
        {
            var rounded = (long)Math.Round((double)step / unit) * unit;
            if (rounded > 0 && Math.Abs(step - rounded) <= Jitter * unit)
                return rounded;
        }
        return step;
    }

    /// <summary>Recognizes month ends, and days without weekends.</summary>
    private static TimeGrid Refine(TimeGrid grid, IEnumerable<long> times)
    {
        var dates = times.Select(DateOf);
        if (grid.Unit is TimeUnit.Month)
            return grid with
            {
                IsMonthEnd =
                    dates.All(date =>
                        DateTime.DaysInMonth(date.Year, date.Month) - date.Day <= MonthEndDays
                    )
                    && (
                        dates.DistinctBy(date => date.Day).Skip(1).Any()
                        || DateOf(grid.Anchor).Day == 31
                    ),
            };

        var skipsWeekends =
            grid is { Unit: TimeUnit.Microsecond, Step: Day }
            && grid.Anchor - times.Min() >= 4 * Week
            && dates.All(date => date.DayOfWeek is not (DayOfWeek.Saturday or DayOfWeek.Sunday));
        return skipsWeekends ? new TimeGrid(TimeUnit.BusinessDay, 1, grid.Anchor) : grid;
    }
}
