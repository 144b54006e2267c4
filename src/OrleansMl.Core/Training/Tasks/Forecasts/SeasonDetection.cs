using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>Finds the seasonal periods that most series share.</summary>
internal static class SeasonDetection
{
    private const int MaxSeries = 200;
    private const int MaxValues = 5_000;

    /// <summary>The longest period that is detected: a week of five-minute steps.</summary>
    private const int MaxPeriod = 2_016;

    /// <summary>The longest period that is sought in series whose times are not dates.</summary>
    private const int MaxCountedPeriod = 200;

    // A calendar's cycle needs little evidence, because few are tried.
    private const double CalendarRatio = 0.98;
    private const double CountedRatio = 0.85;
    private const double ContrastTolerance = 1.1;

    /// <summary>Returns one or two periods, the shorter first; [1] if there is no season.</summary>
    /// <param name="series">The series' values.</param>
    public static IReadOnlyList<int> Find(
        IReadOnlyList<ReadOnlyMemory<double>> series,
        TimeGrid grid
    )
    {
        var stride = (series.Count + MaxSeries - 1) / MaxSeries;
        var sample = series
            .Where((_, i) => i % stride == 0)
            .Select(values => values[^Math.Min(MaxValues, values.Length)..])
            .ToList();
        var longest = Math.Min(
            MaxPeriod,
            (int)OrderStatistics.Median([.. sample.Select(values => (double)values.Length)]) / 2
        );
        if (grid.Unit is TimeUnit.Count)
            return [FindCounted(sample, Math.Min(longest * 2 / 3, MaxCountedPeriod))];

        List<int> found = [];
        foreach (var period in grid.CalendarCycles().Where(period => period <= longest))
        {
            // A week must differ from its days.
            if (
                Contrast(sample, period, found is [var shorter] ? shorter : period / 2)
                < CalendarRatio
            )
                found.Add(period);
        }
        return found.Count > 0 ? found : [1];
    }

    private static int FindCounted(List<ReadOnlyMemory<double>> sample, int longest)
    {
        var contrasts = Enumerable
            .Range(2, Math.Max(0, longest - 1))
            .Select(period => (Period: period, Value: Contrast(sample, period, period / 2)))
            .ToList();
        var limit = Math.Min(
            CountedRatio,
            ContrastTolerance * contrasts.Select(each => each.Value).DefaultIfEmpty().Min()
        );

        // Multiples of a period score about as well as the period, and its neighbors nearly so.
        var first = contrasts
            .SkipWhile(each => each.Value > limit)
            .TakeWhile(each => each.Value <= limit)
            .ToList();
        return first.Count == 0 ? 1 : first.MinBy(each => each.Value).Period;
    }

    /// <summary>Divides the change over one period by the change over a shorter and a longer lag. A trend or a random walk gives at least 1.</summary>
    private static double Contrast(List<ReadOnlyMemory<double>> sample, int period, int offset) =>
        sample
            .Select(values =>
                2
                * SeriesMath.MeanChange(values.Span, period)
                / (
                    SeriesMath.MeanChange(values.Span, period - offset)
                    + SeriesMath.MeanChange(values.Span, period + offset)
                )
            )
            .Where(double.IsFinite)
            .DefaultIfEmpty(1)
            .Average();
}
