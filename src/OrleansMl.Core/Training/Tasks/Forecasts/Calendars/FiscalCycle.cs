using static OrleansMl.Core.Training.Tasks.Forecasts.TimeGrid;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

/// <summary>Fiscal periods of whole weeks, such as 4, 4 and 5, with an extra week every five or six years.</summary>
/// <param name="Weeks">The repeating lengths of the steps after the grid's anchor.</param>
/// <param name="LongSteps">The indexes before the anchor that an extra week follows.</param>
public sealed record FiscalCycle(IReadOnlyList<int> Weeks, IReadOnlyList<long> LongSteps)
{
    /// <summary>Appended rows may follow an extra week that training did not see.</summary>
    internal const int ToleranceDays = 8;

    private const int MinWeeksBetweenExtras = 5 * 52;

    private static readonly int[][] Cycles =
    [
        [52],
        [13],
        [4],
        [4, 4, 5],
        [4, 5, 4],
        [5, 4, 4],
    ];

    /// <summary>Returns the grid of some ascending times that are whole weeks apart; null if they follow no cycle.</summary>
    internal static TimeGrid? Find(long[] times)
    {
        var cycle = Cycles
            .Select(weeks => Fit(weeks, times))
            .OfType<FiscalCycle>()
            .MinBy(each => each.LongSteps.Count);
        if (cycle is null)
            return null;

        var months = (long)Math.Round(cycle.Weeks.Average() * MonthsPerYear / WeeksPerYear);
        return cycle.Weeks is [4]
            ? new(TimeUnit.Microsecond, 4 * Week, times[^1]) { Fiscal = cycle }
            : new(TimeUnit.Month, months, times[^1]) { Fiscal = cycle };
    }

    /// <summary>Returns the weeks from the anchor to an index.</summary>
    internal long WeeksTo(long index)
    {
        var cycles = (long)Math.Floor((double)index / Weeks.Count);
        return (cycles * Weeks.Sum())
            + Weeks.Take((int)(index - (cycles * Weeks.Count))).Sum()
            - LongSteps.Count(step => step >= index);
    }

    private static FiscalCycle? Fit(int[] weeks, long[] times)
    {
        List<long> longSteps = [];
        var cycle = new FiscalCycle(weeks, longSteps);
        var index = 0L;
        foreach (var time in Enumerable.Reverse(times))
        {
            var target = (long)Math.Round((double)(time - times[^1]) / Week);
            while (cycle.WeeksTo(index) > target + 1)
                index--;
            if (index < 0 && cycle.WeeksTo(index) > target)
                longSteps.Add(index);
            if (
                cycle.WeeksTo(index) != target
                || longSteps.Count > 1 - (target / MinWeeksBetweenExtras)
            )
                return null;
        }
        return cycle;
    }
}
