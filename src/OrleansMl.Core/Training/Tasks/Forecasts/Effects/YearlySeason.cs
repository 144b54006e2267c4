using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>
/// The yearly seasonal component of a daily or weekly series, by classical decomposition. Running medians split the detrended series
/// into a low, a middle and a high frequency band. In each band, a date's seasonal index is its median over the years, shrunk toward 0 by
/// an empirical Bayes weight that follows from the intraclass correlation between the years.
/// </summary>
internal sealed class YearlySeason
{
    public const double DaysPerYear = 365.25;

    /// <summary>Some months must have occurred twice to estimate the correlation between years.</summary>
    public const double MinYears = 1.25;

    public const int MaxYears = 6;

    private const int LowBandRadiusDays = 45;
    private const int MidBandRadiusDays = 5;
    private const int LeapYear = 2000;
    private const int Slots = 12 * 5 * 7;
    private const int LongestWeek = 7;

    // The shrinkage uses a lower confidence bound of the correlation, this many standard errors below its estimate.
    private const double StandardErrors = 1.5;
    private const int MinEffectivePairs = 2;

    // An outstanding date, such as a holiday, escapes the band's shrinkage if its squared index exceeds these multiples of its sampling
    // variance, estimated from all dates and from its own years.
    private const double PooledVariancePenalty = 12;
    private const double BetweenYearsPenalty = 2;

    /// <summary>A season that explains less of the variance around the trend is not worth its estimation error.</summary>
    private const double MinExplained = 0.05;

    private const int DaysPerWeek = 7;
    private const int MaxWeeksPerMonth = 5;
    private const int LastWeekIndex = 51;
    private const int LastDayIndex = 365;

    private readonly TimeGrid _grid;
    private readonly Link _link;
    private readonly DateTime[] _dates;
    private readonly List<(Func<DateTime, int> SlotOf, double[] Effects)> _bands = [];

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

    /// <summary>Returns the centered moving average of a year, extrapolated linearly at both ends.</summary>
    private static double[] TrendOf(double[] values, int radius)
    {
        var trend = Filters.MovingMean(values, radius);
        var last = values.Length - 1 - radius;
        var span = Math.Min(2 * radius, last - radius);
        for (var i = 1; i <= radius; i++)
        {
            trend[radius - i] = trend[radius] - (i * (trend[radius + span] - trend[radius]) / span);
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
        var lowRadius = (int)(LowBandRadiusDays * year / DaysPerYear);
        var midRadius = (int)Math.Ceiling(MidBandRadiusDays * year / DaysPerYear);

        var detrended = Filters.Subtract(values, TrendOf(values, (int)(year / 2)));
        var lowPass = smooth(detrended, lowRadius);
        var midPass = smooth(detrended, midRadius);
        FitBand(lowPass, slotOf, lowRadius);
        FitBand(Filters.Subtract(midPass, lowPass), slotOf, midRadius);

        // Rare sales fall on the same date by coincidence.
        if (!isIntermittent)
        {
            var residuals = FitBand(Filters.Subtract(detrended, midPass), slotOf, radius: 0);
            if (!isWeekly)
                FitBand(residuals, WeekdayOf, radius: 0);
        }

        var errors = Filters.Subtract(detrended, Array.ConvertAll(_dates, EffectOn));
        return 1 - (SumSquares(errors) / SumSquares(detrended));

        static double SumSquares(double[] terms) =>
            terms.Where(double.IsFinite).Sum(term => term * term);
    }

    /// <summary>Estimates the seasonal indices of one band, and returns its residuals.</summary>
    /// <param name="radius">The half-width of the band's filter, whose autocorrelation reduces the effective sample size.</param>
    private double[] FitBand(double[] values, Func<DateTime, int> slotOf, int radius)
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

        var pooledVariance = repeated.Average(VarianceOf);
        var totalVariance = repeated.Average(years => years.Average(value => value * value));
        var correlation = totalVariance > pooledVariance ? 1 - (pooledVariance / totalVariance) : 0;
        var effectivePairs = repeated.Sum(years => years.Length - 1.0) / ((2 * radius) + 1);
        if (effectivePairs < MinEffectivePairs)
            return values;

        var standardError = (1 - (correlation * correlation)) / Math.Sqrt(effectivePairs);
        var reliability = Math.Max(0, correlation - (StandardErrors * standardError));

        var effects = new double[Slots];
        Array.Fill(effects, radius > 0 ? double.NaN : 0);
        foreach (var (slot, years) in slots)
        {
            var effect = OrderStatistics.Median(years);
            var count = years.Length;
            var variance = count > 1 ? VarianceOf(years) : 0;

            // The weight is signal / (signal + noise). A high variance between a date's years indicates a one-time event.
            var signal = count * reliability * totalVariance;
            var shrinkage =
                signal > 0
                    ? signal
                        / (
                            signal
                            + Math.Max(
                                (1 - reliability) * totalVariance,
                                variance / BetweenYearsPenalty
                            )
                        )
                    : 0;

            // Thresholding as in the non-negative garrote, but with a squared ratio, which biases large indices less.
            if (count > 1 && effect != 0)
            {
                var varianceRatio =
                    ((PooledVariancePenalty * pooledVariance) + (BetweenYearsPenalty * variance))
                    / (count * effect * effect);
                shrinkage = Math.Max(shrinkage, 1 - (varianceRatio * varianceRatio));
            }
            effects[slot] = shrinkage * effect;
        }

        // A date that never occurred, such as 29 February, is like the one before it.
        for (var slot = 0; slot < Slots; slot++)
        {
            if (double.IsNaN(effects[slot]))
                effects[slot] = slot > 0 ? effects[slot - 1] : 0;
        }
        _bands.Add((slotOf, effects));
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
        foreach (var (slotOf, effects) in _bands)
            sum += effects[slotOf(date)];
        return sum;
    }
}
