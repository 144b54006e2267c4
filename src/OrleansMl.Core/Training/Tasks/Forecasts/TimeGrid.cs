using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Calendars;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Tasks.Forecasts.Calendars;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The regular times at which series are observed. Dates are local, in microseconds since 1970.</summary>
/// <param name="Step">The units from one time to the next.</param>
/// <param name="Anchor">The time with the index 0.</param>
public sealed record TimeGrid(TimeUnit Unit, long Step, long Anchor)
{
    internal const long Second = 1_000_000;
    internal const long Minute = 60 * Second;
    internal const long Hour = 60 * Minute;
    internal const long Day = 24 * Hour;
    internal const long Week = 7 * Day;

    /// <summary>The last working day of a month is at most this many days before its end.</summary>
    internal const int MonthEndDays = 5;

    internal const int WeeksPerYear = 52;
    internal const double MeanMonth = 30.436875 * Day;
    private const double MaxIndex = 1e15;
    internal const int MaxYear = 9999;
    internal const int MonthsPerYear = 12;
    private const int BusinessDaysPerWeek = 5;

    /// <summary>Whether monthly times are the months' last days.</summary>
    public bool IsMonthEnd { get; init; }

    /// <summary>The day of monthly times, if it moves with the weekdays.</summary>
    public MonthRule? MonthDay { get; init; }

    /// <summary>The lengths of the steps, if they are fiscal periods.</summary>
    public FiscalCycle? Fiscal { get; init; }

    /// <summary>Whether a step takes all times until the next one.</summary>
    public bool Aggregates { get; init; }

    /// <summary>How the time columns write a time; null for one column of dates or counts.</summary>
    public TimeNotation? Notation { get; init; }

    /// <summary>The clock that the steps follow; null if the columns' times need no conversion.</summary>
    public LocalClock? Clock { get; init; }

    /// <summary>Returns the index of a time, or null if it lies between two steps. A shift by daylight saving time is tolerated.</summary>
    public long? IndexOf(long time)
    {
        if (
            Unit is not TimeUnit.Count
            && (time < DatasetDates.Earliest || time > DatasetDates.Latest)
        )
            return null;

        var nearest = Math.Round(
            ((double)time - Anchor) / (Unit is TimeUnit.BusinessDay ? Day : Length())
        );
        if (Math.Abs(nearest) > MaxIndex)
            return null;

        var index =
            Unit is TimeUnit.BusinessDay
                ? Convert((long)nearest, fromWeek: 7, toWeek: 5)
                : (long)nearest;
        // Fiscal years drift against the mean length.
        if (Fiscal is not null)
            index += (long)Math.Round((time - TimeOf(index)) / Length());
        if (Aggregates)
            return time < TimeOf(index) ? index - 1 : index;

        var tolerance = this switch
        {
            { Unit: TimeUnit.Count } => 0,
            { Fiscal: not null } => FiscalCycle.ToleranceDays * Day,
            { MonthDay: not null } => MonthRule.ToleranceDays * Day,
            _ => Math.Min(Length() / 4, 2 * Hour),
        };
        var late = time - TimeOf(index);
        return
            late <= (IsMonthEnd ? Day : tolerance)
            && -late <= (IsMonthEnd ? MonthEndDays * Day : tolerance)
            ? index
            : null;
    }

    /// <summary>Returns the time of an index.</summary>
    public long TimeOf(long index) =>
        Unit switch
        {
            _ when Fiscal is not null => Anchor + (Fiscal.WeeksTo(index) * Week),
            TimeUnit.Month => AddMonths(index * Step),
            TimeUnit.BusinessDay => Anchor + (Convert(index, fromWeek: 5, toWeek: 7) * Day),
            _ => Anchor + (index * Step),
        };

    /// <summary>Returns the index here of another grid's index 0; null if that is no step.</summary>
    public long? OffsetOf(TimeGrid other)
    {
        var time = other.TimeOf(0);
        if (Notation is not null && other.Notation is not null)
            time = Notation.Read(other.Notation.Write(time)) ?? time;
        // Two clocks agree on the name of a step, even if one lacks daylight saving time.
        if ((Clock is null) != (other.Clock is null))
            time = ToLocal(other.Clock?.ToUtc(time) ?? time);
        return IndexOf(time);
    }

    /// <summary>Writes a time as the time columns do.</summary>
    public string Format(long time) =>
        string.Join('-', WriteCells(time, Clock?.ToUtc(time) ?? time));

    /// <summary>Returns a time's cell in each time column.</summary>
    /// <param name="instant">The time in UTC, which tells apart the hours that repeat.</param>
    internal string[] WriteCells(long time, long instant)
    {
        if (Unit is TimeUnit.Count)
            return [time.ToString(CultureInfo.InvariantCulture)];

        var isDate = Length() >= Day && time % Day == 0;
        if (Notation is { Pattern: not TimeNotation.IsoDate })
            return Notation.Write(isDate ? time : instant).Split(TimeNotation.ColumnSeparator);
        return
        [
            Clock is null || isDate
                ? DatasetDates.Format(Math.Clamp(time, DatasetDates.Earliest, DatasetDates.Latest))
                : Clock.Format(instant),
        ];
    }

    /// <summary>Converts the time of an observation to the grid's clock.</summary>
    internal long ToLocal(long time) =>
        Aggregates ? Clock?.ToLocal(time) ?? time : ToLocalStep(time);

    /// <summary>Converts a time that names a step. A plain date arrives as midnight in UTC, but means the local day.</summary>
    internal long ToLocalStep(long time)
    {
        var isPlainDate = time % Day == 0 && Length() >= Day && Anchor % Day == 0;
        return Clock is null || isPlainDate ? time : Clock.ToLocal(time);
    }

    /// <summary>Describes one step, such as "15 minutes".</summary>
    public string Describe()
    {
        (long Length, string Name)[] units =
        [
            (Week, "week"),
            (Day, "day"),
            (Hour, "hour"),
            (Minute, "minute"),
            (Second, "second"),
            (1, "microsecond"),
        ];
        var (length, name) = Array.Find(units, unit => Step % unit.Length == 0);
        return Unit switch
        {
            TimeUnit.Count => $"{Step}",
            TimeUnit.BusinessDay => "1 business day",
            _ when Notation?.PeriodsPerYear is { } count => count >= WeeksPerYear
                ? "1 week"
                : "1 period",
            TimeUnit.Month => Plurals.Count(Step, "month"),
            _ => Plurals.Count(Step / length, name),
        };
    }

    /// <summary>Returns a number of steps that spans at least a year; 0 if the times are not dates.</summary>
    public double StepsPerYear() =>
        Unit is TimeUnit.Count ? 0 : Math.Ceiling(MonthsPerYear * MeanMonth / Length());

    /// <summary>Returns the mean length of a step, in the unit of the times.</summary>
    internal double Length() =>
        Unit switch
        {
            TimeUnit.Month => Step * MeanMonth,
            TimeUnit.BusinessDay => Day,
            _ => Step,
        };

    /// <summary>Returns the periods of the calendar's cycles in steps, the shortest first.</summary>
    internal IEnumerable<int> CalendarCycles() =>
        Unit switch
        {
            TimeUnit.Month => MonthsPerYear % Step == 0 && Step < MonthsPerYear
                ? [(int)(MonthsPerYear / Step)]
                : [],
            TimeUnit.BusinessDay => [BusinessDaysPerWeek],
            _ when Notation?.PeriodsPerYear is { } count => [count],
            TimeUnit.Microsecond when Step is Week or 4 * Week or 13 * Week =>
            [
                (int)(WeeksPerYear * Week / Step),
            ],
            TimeUnit.Microsecond => (Step <= Minute ? [Hour, Day] : new[] { Day, Week })
                .Where(cycle => cycle > Step && cycle % Step == 0 && cycle / Step <= int.MaxValue)
                .Select(cycle => (int)(cycle / Step)),
            _ => [],
        };

    internal static DateTime DateOf(long time) => DatasetDates.ToDate(time);

    /// <summary>Converts days since the anchor between weeks of five and of seven days.</summary>
    private long Convert(long days, int fromWeek, int toWeek)
    {
        var start = ((int)DateOf(Anchor).DayOfWeek + 6) % 7;
        var weeks = (long)Math.Floor((double)(days + start) / fromWeek);
        return days + (weeks * (toWeek - fromWeek));
    }

    private long AddMonths(long months)
    {
        var anchor = DateOf(Anchor);
        var (year, month) = Math.DivRem(
            (int)
                Math.Clamp(
                    (anchor.Year * MonthsPerYear) + anchor.Month - 1 + months,
                    MonthsPerYear,
                    ((MaxYear + 1) * MonthsPerYear) - 1
                ),
            MonthsPerYear
        );
        var days = DateTime.DaysInMonth(year, month + 1);
        var date = new DateTime(
            year,
            month + 1,
            IsMonthEnd ? days : Math.Min(anchor.Day, days),
            0,
            0,
            0,
            DateTimeKind.Utc
        );
        return DatasetDates.Of((MonthDay?.DateIn(date) ?? date) + anchor.TimeOfDay);
    }
}
