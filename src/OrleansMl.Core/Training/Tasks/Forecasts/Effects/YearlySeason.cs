using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>
/// The effect of the date on a daily or weekly series. The series is divided into slow swings, peaks of some weeks and single steps. Each
/// part is averaged by date, and kept as far as the years agree on it.
/// </summary>
internal sealed class YearlySeason
{
    public const double DaysPerYear = 365.25;

    /// <summary>Some months must have occurred twice to show whether the years agree.</summary>
    public const double MinYears = 1.25;

    public const int MaxYears = 6;

    private const int SwingReachDays = 45;
    private const int PeakReachDays = 5;
    private const int LeapYear = 2000;
    private const int Slots = 12 * 5 * 7;
    private const int LongestWeek = 7;

    // The correlation between years counts only as far as it exceeds its sampling error.
    private const double StandardErrors = 1.5;
    private const int MinIndependentPairs = 2;

    // A single date's effect must exceed these multiples of the variance that all dates, and that its own years, give its mean.
    private const double NoiseMargin = 12;
    private const double DisagreementMargin = 2;

    /// <summary>A season that explains less of the variance around the trend is not worth its estimation error.</summary>
    private const double MinExplained = 0.05;

    private const int DaysPerWeek = 7;
    private const int MaxWeeksPerMonth = 5;
    private const int LastWeekIndex = 51;
    private const int LastDayIndex = 365;

    private readonly TimeGrid _grid;
    private readonly Link _link;
    private readonly DateTime[] _dates;
    private readonly List<(Func<DateTime, int> SlotOf, double[] Effects)> _parts = [];

    private YearlySeason(TimeGrid grid, Link link, long first, int count)
    {
        _grid = grid;
        _link = link;
        _dates = [.. Enumerable.Range(0, count).Select(i => DateOf(grid, first + i))];
    }

    /// <summary>Returns the mean number of steps in a year, without closed days.</summary>
    public static double CountSteps(TimeGrid grid)
    {
        // Whole weeks of five, six or seven open days.
        const int Steps = 210;
        return Steps * DaysPerYear * TimeGrid.Day / (grid.TimeOf(Steps) - grid.TimeOf(0));
    }

    public static bool AppliesTo(TimeGrid grid) =>
        grid.Unit is not TimeUnit.Count && grid.Length() is >= TimeGrid.Day and <= TimeGrid.Week;

    /// <summary>Estimates the season; null if the series shows none.</summary>
    /// <param name="first">The grid index of the first value.</param>
    public static YearlySeason? Find(ForecastPlan plan, ReadOnlySpan<double> values, long first)
    {
        var year = CountSteps(plan.Grid!);
        var link = Link.For(values, prefersFactors: true);
        if (values.Length < MinYears * year || link.Rate == 0)
            return null;

        var recent = values[Math.Max(0, values.Length - (int)(MaxYears * year))..];
        var season = new YearlySeason(
            plan.Grid!,
            link,
            first + values.Length - recent.Length,
            recent.Length
        );
        var week = plan.Seasons[0] <= LongestWeek ? plan.Seasons[0] : 1;
        var explained = season.Fit(
            Filters.RemoveSeason(link.Transform(recent), week),
            year,
            SeriesMath.IsIntermittent(recent)
        );
        return explained > MinExplained ? season : null;
    }

    public Adjustment At(long index) => _link.ToAdjustment(EffectOn(DateOf(_grid, index)));

    public double[] Remove(ReadOnlySpan<double> values, long first) =>
        _link.Remove(values, position => EffectOn(DateOf(_grid, first + position)));

    private static DateTime DateOf(TimeGrid grid, long index) =>
        TimeGrid.DateOf(grid.TimeOf(index));

    private static int DayOf(DateTime date) =>
        new DateOnly(LeapYear, date.Month, date.Day).DayOfYear - 1;

    /// <summary>Numbers days such as the fourth Thursday of November.</summary>
    private static int WeekdayOf(DateTime date) =>
        ((((date.Month - 1) * MaxWeeksPerMonth) + ((date.Day - 1) / DaysPerWeek)) * DaysPerWeek)
        + (int)date.DayOfWeek;

    /// <summary>Counts back from the year's end, where the sharpest peaks are, and adds the odd days to the first week.</summary>
    private static int WeekOf(DateTime date) =>
        Math.Min(LastWeekIndex, (LastDayIndex - DayOf(date)) / DaysPerWeek);

    /// <summary>Returns the mean of the surrounding year, continued in a straight line where that year is incomplete.</summary>
    private static double[] TrendOf(double[] values, int reach)
    {
        var trend = Filters.MovingMean(values, reach);
        var last = values.Length - 1 - reach;
        var span = Math.Min(2 * reach, last - reach);
        for (var i = 1; i <= reach; i++)
        {
            trend[reach - i] = trend[reach] - (i * (trend[reach + span] - trend[reach]) / span);
            trend[last + i] = trend[last] + (i * (trend[last] - trend[last - span]) / span);
        }
        return trend;
    }

    /// <summary>Returns the fraction of the variance that the season explains.</summary>
    private double Fit(double[] values, double year, bool isIntermittent)
    {
        var isWeekly = _grid.Length() >= TimeGrid.Week;
        Func<DateTime, int> slotOf = isWeekly ? WeekOf : DayOf;
        Func<double[], int, double[]> smooth = isIntermittent
            ? Filters.MovingMean
            : Filters.MovingMedian;
        var swingReach = (int)(SwingReachDays * year / DaysPerYear);
        var peakReach = (int)Math.Ceiling(PeakReachDays * year / DaysPerYear);

        var detrended = Filters.Subtract(values, TrendOf(values, (int)(year / 2)));
        var swings = smooth(detrended, swingReach);
        var peaks = smooth(detrended, peakReach);
        AddPart(swings, slotOf, swingReach);
        AddPart(Filters.Subtract(peaks, swings), slotOf, peakReach);

        // Rare sales fall on the same date by coincidence.
        if (!isIntermittent)
        {
            var rest = AddPart(Filters.Subtract(detrended, peaks), slotOf, reach: 0);
            if (!isWeekly)
                AddPart(rest, WeekdayOf, reach: 0);
        }

        var errors = Filters.Subtract(detrended, Array.ConvertAll(_dates, EffectOn));
        return 1 - (SumSquares(errors) / SumSquares(detrended));

        static double SumSquares(double[] terms) =>
            terms.Where(double.IsFinite).Sum(term => term * term);
    }

    /// <summary>Estimates the effects of one part, and returns what they leave of it.</summary>
    /// <param name="reach">The reach of the part's filter, within which its values are not independent.</param>
    private double[] AddPart(double[] values, Func<DateTime, int> slotOf, int reach)
    {
        var slots = Enumerable
            .Range(0, values.Length)
            .Where(i => double.IsFinite(values[i]))
            .GroupBy(i => slotOf(_dates[i]), i => values[i])
            .Select(slot => (slot.Key, Values: slot.ToArray()))
            .ToList();
        var repeated = slots.Select(slot => slot.Values).Where(years => years.Length > 1).ToList();
        if (repeated.Count == 0)
            return values;

        var noise = repeated.Average(VarianceOf);
        var total = repeated.Average(years => years.Average(value => value * value));
        var correlation = total > noise ? 1 - (noise / total) : 0;
        var independent = repeated.Sum(years => years.Length - 1.0) / ((2 * reach) + 1);
        if (independent < MinIndependentPairs)
            return values;

        var standardError = (1 - (correlation * correlation)) / Math.Sqrt(independent);
        var agreement = Math.Max(0, correlation - (StandardErrors * standardError));

        var effects = new double[Slots];
        Array.Fill(effects, reach > 0 ? double.NaN : 0);
        foreach (var (slot, years) in slots)
        {
            var effect = OrderStatistics.Median(years);
            var count = years.Length;
            var variance = count > 1 ? VarianceOf(years) : 0;

            // A date on which the years disagree had a one-time event.
            var signal = count * agreement * total;
            var weight =
                signal > 0
                    ? signal
                        / (
                            signal
                            + Math.Max((1 - agreement) * total, variance / DisagreementMargin)
                        )
                    : 0;
            if (count > 1 && effect != 0)
            {
                var doubt =
                    ((NoiseMargin * noise) + (DisagreementMargin * variance))
                    / (count * effect * effect);
                weight = Math.Max(weight, 1 - (doubt * doubt));
            }
            effects[slot] = weight * effect;
        }

        // A date that never occurred, such as 29 February, is like the one before it.
        for (var slot = 0; slot < Slots; slot++)
        {
            if (double.IsNaN(effects[slot]))
                effects[slot] = slot > 0 ? effects[slot - 1] : 0;
        }
        _parts.Add((slotOf, effects));
        return Filters.Subtract(values, Array.ConvertAll(_dates, date => effects[slotOf(date)]));
    }

    private static double VarianceOf(double[] values)
    {
        var mean = values.Average();
        return values.Sum(value => (value - mean) * (value - mean)) / (values.Length - 1);
    }

    private double EffectOn(DateTime date)
    {
        var sum = 0.0;
        foreach (var (slotOf, effects) in _parts)
            sum += effects[slotOf(date)];
        return sum;
    }
}
