namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Recognizes times and values that cannot be observations of a series.</summary>
internal static class StrayRows
{
    /// <summary>The fewest values that show what is usual for a series.</summary>
    public const int MinValues = 8;

    /// <summary>With more distinct times after a gap, the series count as resumed.</summary>
    private const int MaxStrayTimes = 3;

    private const int RecentGaps = 100;

    /// <summary>A mistyped year leaves a gap of at least this length.</summary>
    private const long AlmostYear = 330 * TimeGrid.Day;

    /// <summary>A value is unusual if it lies this many ranges outside the range of the others.</summary>
    private const double Ranges = 3;

    /// <summary>The least range, as a fraction of the values' size.</summary>
    private const double MinRange = 0.1;

    /// <summary>A series that stays clear of 0 does not fall below this fraction of its minimum.</summary>
    public const double Collapse = 0.25;

    /// <summary>Returns whether a value lies far outside the range of a series' other values.</summary>
    public static bool IsUnusual(double value, double min, double max)
    {
        var range = Math.Max(max - min, MinRange * Math.Max(Math.Abs(min), Math.Abs(max)));
        return value > max + (Ranges * range)
            || value < min - (Ranges * range)
            || (min > range / 2 && value < Collapse * min);
    }

    /// <summary>Returns the first of a few times that lie far after all others; null if there is none.</summary>
    /// <param name="series">Each series' rows, in ascending order.</param>
    public static long? FindFarFuture(
        IReadOnlyCollection<List<Observation>> series,
        int horizon,
        bool areDates,
        TimeGrid? grid
    )
    {
        long[] times =
        [
            .. series.SelectMany(rows => rows.Select(row => row.Time)).Distinct().Order(),
        ];
        double[] gaps = [.. times.Zip(times.Skip(1), (earlier, later) => (double)later - earlier)];
        if (gaps.Length < MinValues)
            return null;

        var step = Math.Max(
            gaps.Order().ElementAt(gaps.Length / 2),
            grid is { Aggregates: true } ? grid.Length() : 0
        );
        var candidates = Math.Max(MaxStrayTimes, times.Length / MinValues);
        for (var i = times.Length - candidates; i < times.Length; i++)
        {
            var first = times[i];
            var gap = gaps[i - 1];
            if (
                gap <= 2 * horizon * step
                || gap <= 2 * gaps.AsSpan(Math.Max(0, i - RecentGaps)..(i - 1)).Max()
            )
                continue;

            var span = (double)times[i - 1] - times[0];
            var isMinority =
                2 * series.Count(rows => rows is [.., var last] && last.Time >= first)
                < series.Count;
            var isImplausible = gap > span || isMinority || (areDates && gap >= AlmostYear);
            if (gap > MinValues * span || (isImplausible && times.Length - i <= MaxStrayTimes))
                return first;
        }
        return null;
    }
}
