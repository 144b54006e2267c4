using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;

namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>The regular times at which series are observed. Dates are microseconds since 1970.</summary>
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

    private const double MeanMonth = 30.436875 * Day;
    private const double MaxIndex = 1e15;

    /// <summary>Whether monthly times are the months' last days.</summary>
    public bool IsMonthEnd { get; init; }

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
        var tolerance = Unit is TimeUnit.Count ? 0 : Math.Min(Length() / 4, 2 * Hour);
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
            TimeUnit.Month => AddMonths(index * Step),
            TimeUnit.BusinessDay => Anchor + (Convert(index, fromWeek: 5, toWeek: 7) * Day),
            _ => Anchor + (index * Step),
        };

    /// <summary>Writes a time as the time column does.</summary>
    public string Format(long time) =>
        Unit is TimeUnit.Count
            ? time.ToString(CultureInfo.InvariantCulture)
            : DatasetDates.Format(Math.Clamp(time, DatasetDates.Earliest, DatasetDates.Latest));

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
            TimeUnit.Month => Plurals.Count(Step, "month"),
            _ => Plurals.Count(Step / length, name),
        };
    }

    /// <summary>Returns a number of steps that spans at least a year; 0 if the times are not dates.</summary>
    public double StepsPerYear() =>
        Unit is TimeUnit.Count ? 0 : Math.Ceiling(12 * MeanMonth / Length());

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
            TimeUnit.Month => 12 % Step == 0 && Step < 12 ? [(int)(12 / Step)] : [],
            TimeUnit.BusinessDay => [5],
            TimeUnit.Microsecond when Step == Week => [52],
            TimeUnit.Microsecond => (Step <= Minute ? [Hour, Day] : new[] { Day, Week })
                .Where(cycle => cycle > Step && cycle % Step == 0 && cycle / Step <= int.MaxValue)
                .Select(cycle => (int)(cycle / Step)),
            _ => [],
        };

    internal static DateTime DateOf(long time) =>
        DateTime.UnixEpoch.AddTicks(
            Math.Clamp(time, DatasetDates.Earliest, DatasetDates.Latest)
                * TimeSpan.TicksPerMicrosecond
        );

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
            (int)Math.Clamp((anchor.Year * 12) + anchor.Month - 1 + months, 12, (9999 * 12) + 11),
            12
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
        return DatasetDates.Of(date + anchor.TimeOfDay);
    }
}
