using System.Globalization;
using OrleansMl.Core.Datasets;
using OrleansMl.Storage.Features.Syntax;
using static System.FormattableString;

namespace OrleansMl.Storage.Features.Translation;

/// <summary>Calendar arithmetic on microseconds since 1970, with DuckDB's names for date parts.</summary>
internal static class SqlCalendar
{
    public const long Second = 1_000_000;
    public const long Minute = 60 * Second;
    public const long Hour = 60 * Minute;
    public const long Day = 24 * Hour;

    /// <summary>The standard name of a date part or unit; unknown names are returned as they are.</summary>
    public static string Canonical(string part) =>
        part.ToLowerInvariant() switch
        {
            "years" or "y" or "yr" or "yrs" => "year",
            "quarters" => "quarter",
            "months" or "mon" or "mons" => "month",
            "weeks" or "w" or "weekofyear" => "week",
            "days" or "d" or "dayofmonth" => "day",
            "hours" or "h" or "hr" or "hrs" => "hour",
            "minutes" or "m" or "min" or "mins" => "minute",
            "seconds" or "s" or "sec" or "secs" => "second",
            "milliseconds" or "ms" or "msec" or "msecs" => "millisecond",
            "microseconds" or "us" or "usec" or "usecs" => "microsecond",
            "dow" or "weekday" => "dayofweek",
            "doy" => "dayofyear",
            var other => other,
        };

    /// <summary>The microseconds of a unit of fixed length, or null.</summary>
    public static long? LengthOf(string unit) =>
        unit switch
        {
            "week" => 7 * Day,
            "day" => Day,
            "hour" => Hour,
            "minute" => Minute,
            "second" => Second,
            "millisecond" => 1_000,
            "microsecond" => 1,
            _ => null,
        };

    /// <summary>The months of a calendar unit, or null.</summary>
    public static int? MonthsOf(string unit) =>
        unit switch
        {
            "year" => 12,
            "quarter" => 3,
            "month" => 1,
            _ => null,
        };

    /// <summary>The function that extracts a part of a timestamp, or null.</summary>
    public static Func<DateTime, long>? PartOf(string part) =>
        part switch
        {
            "century" => time => (time.Year + 99) / 100,
            "decade" => time => time.Year / 10,
            "year" => time => time.Year,
            "isoyear" => time => ISOWeek.GetYear(time),
            "quarter" => time => (time.Month + 2) / 3,
            "month" => time => time.Month,
            "week" => time => ISOWeek.GetWeekOfYear(time),
            "yearweek" => time => (ISOWeek.GetYear(time) * 100) + ISOWeek.GetWeekOfYear(time),
            "day" => time => time.Day,
            "dayofweek" => time => (int)time.DayOfWeek,
            "isodow" => time => DaysSinceMonday(time) + 1,
            "dayofyear" => time => time.DayOfYear,
            "hour" => time => time.Hour,
            "minute" => time => time.Minute,
            "second" => time => time.Second,
            "millisecond" => time => (time.Second * 1_000) + time.Millisecond,
            "microsecond" => time => time.Ticks / TimeSpan.TicksPerMicrosecond % Minute,
            _ => null,
        };

    public static int DaysSinceMonday(DateTime time) => ((int)time.DayOfWeek + 6) % 7;

    public static DateTime ToDateTime(long time) =>
        DateTime.UnixEpoch.AddTicks(InRange(time) * TimeSpan.TicksPerMicrosecond);

    public static long InRange(long time) =>
        time >= DatasetDates.Earliest && time <= DatasetDates.Latest ? time : throw OutOfRange();

    public static long DateOf(long year, long month, long day)
    {
        if (year is < 1 or > 9999)
            throw OutOfRange();
        if (month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth((int)year, (int)month))
            throw new SqlExpressionException(Invariant($"{year}-{month}-{day} is not a date"));

        return DatasetDates.Of(new DateTime((int)year, (int)month, (int)day));
    }

    public static long Floor(long time, long length) =>
        time - (((time % length) + length) % length);

    /// <summary>The number of months since the year 0.</summary>
    public static long MonthIndex(long time)
    {
        var date = ToDateTime(time);
        return (date.Year * 12L) + date.Month - 1;
    }

    public static long StartOfMonth(long index) => DateOf(index / 12, (index % 12) + 1, 1);

    /// <summary>Adds months; a day that the target month lacks becomes its last day.</summary>
    public static long AddMonths(long time, long months)
    {
        var target = checked(MonthIndex(time) + months);
        return target is >= 12 and < 10_000 * 12
            ? DatasetDates.Of(ToDateTime(time).AddMonths((int)months))
            : throw OutOfRange();
    }

    public static long Add(long time, double microseconds) =>
        Math.Abs(microseconds) <= DatasetDates.Latest - DatasetDates.Earliest
            ? InRange(time + (long)Math.Round(microseconds))
            : throw OutOfRange();

    private static SqlExpressionException OutOfRange() =>
        new("a date is outside the years 1 to 9999");
}
