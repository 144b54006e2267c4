using System.Globalization;
using static System.TimeSpan;

namespace OrleansMl.Core.Datasets.Calendars;

/// <summary>How a table writes its times, such as 2024Q1 or Mar-24. A period stands for its start, in microseconds since 1970.</summary>
/// <param name="Pattern">See <see cref="TimePattern"/>.</param>
public sealed record TimeNotation(string Pattern)
{
    /// <summary>Joins the cells of a time that spans several columns.</summary>
    public const char ColumnSeparator = '\u001f';

    /// <summary>The pattern of an ISO 8601 date or timestamp.</summary>
    internal const string IsoDate = "date";

    /// <summary>The pattern of a week as pandas writes it: 2024-01-29/2024-02-04.</summary>
    internal const string WeekRange = "week range";

    /// <summary>The pattern of a month or quarter as R writes it: 2024.25.</summary>
    internal const string DecimalYear = "decimal year";

    internal const int UsualFirstYear = 1950;

    private const int MinYear = 1000;
    private const int MaxYear = 2999;
    private const long MeanYear = 31_556_952 * MicrosecondsPerSecond;
    private const long Week = 7 * MicrosecondsPerDay;

    /// <summary>Two decimals of a year miss a month's start by up to this fraction of a month.</summary>
    private const double DecimalTolerance = 0.061;

    private const int MonthsPerYear = 12;
    private const int Century = 100;

    /// <summary>The earliest year that two digits stand for; null for 1950.</summary>
    public int? FirstYear { get; init; }

    /// <summary>Week 1 begins on the day of this name that is nearest to 1 January. Null for Monday, which gives ISO weeks.</summary>
    public DayOfWeek? WeekStart { get; init; }

    /// <summary>The number of equal periods in a year, if the pattern numbers them.</summary>
    public int? PeriodsPerYear { get; init; }

    /// <summary>The twelve months as the table spells them, if the pattern names them.</summary>
    public IReadOnlyList<string>? Months { get; init; }

    internal TimePattern Fields => field ??= new(Pattern);

    /// <summary>The name and the approximate length of the finest period that the notation distinguishes.</summary>
    internal (string Name, long Length) Resolution =>
        Pattern switch
        {
            IsoDate => ("dates", MicrosecondsPerDay),
            WeekRange => ("weeks", Week),
            _ when PeriodsPerYear is { } count => ($"{count} periods a year", MeanYear / count),
            _ when Fields.Has('h') => ("dates with times", MicrosecondsPerHour),
            _ when Fields.Has('D') || Fields.Has('J') => ("dates", MicrosecondsPerDay),
            _ when Fields.Has('W') => (WeekStart is null ? "ISO weeks" : "weeks", Week),
            _ when Fields.Has('Q') => ("quarters", MeanYear / 4),
            _ when Fields.Has('H') => ("half years", MeanYear / 2),
            _ when Pattern is DecimalYear || Fields.Has('M') || Fields.Has('N') => (
                "months",
                MeanYear / 12
            ),
            _ => ("years", MeanYear),
        };

    /// <summary>Returns the time of a text; null if it is not in this notation, or names a period that does not exist.</summary>
    public long? Read(string text) =>
        Pattern switch
        {
            IsoDate => ReadIso(text),
            WeekRange => text.Split('/') is [var first, var last]
            && ReadIso(last) - ReadIso(first) == Week - MicrosecondsPerDay
                ? ReadIso(first)
                : null,
            DecimalYear => ReadDecimalYear(text),
            _ => Fields.Match(text) is { } fields ? TimeOf(fields) : null,
        };

    /// <summary>Writes the period that contains a time, with <see cref="ColumnSeparator"/> between its cells.</summary>
    public string Write(long time)
    {
        var date = DatasetDates.ToDate(time);
        return Pattern switch
        {
            IsoDate => DatasetDates.Format(time),
            WeekRange =>
                $"{DatasetDates.Format(time)}/{DatasetDates.Format(time + Week - MicrosecondsPerDay)}",
            DecimalYear => (date.Year + ((date.Month - 1) / 12.0)).ToString(
                "0.####",
                CultureInfo.InvariantCulture
            ),
            _ => WriteFields(time, date),
        };
    }

    internal static long? ReadIso(string text) =>
        DatasetDates.TryParse(text, out var time) ? time : null;

    private static long? ReadDecimalYear(string text)
    {
        if (
            !double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var year)
            || year is not (>= MinYear and <= MaxYear)
        )
            return null;

        var months = (int)Math.Round(MonthsPerYear * year);
        return Math.Abs((MonthsPerYear * year) - months) <= DecimalTolerance
            ? DayOf(months / MonthsPerYear, (months % MonthsPerYear) + 1, 1)
            : null;
    }

    private static long? DayOf(int year, int month, int day) =>
        month is >= 1 and <= MonthsPerYear && day >= 1 && day <= DateTime.DaysInMonth(year, month)
            ? DatasetDates.Of(new DateTime(year, month, day, 0, 0, 0, DateTimeKind.Utc))
            : null;

    private static long? Within(long start, long end, int number, long length) =>
        number >= 1 && start + (number * length) <= end ? start + ((number - 1) * length) : null;

    private static long StartOf(int year) => DayOf(year, 1, 1)!.Value;

    private long? TimeOf(Dictionary<char, string> fields)
    {
        var firstYear = FirstYear ?? UsualFirstYear;
        var year = Get('Y')
            ?? firstYear + ((Get('y')!.Value + Century - (firstYear % Century)) % Century);
        if (year is < MinYear or > MaxYear || Get('h') > 24 || Get('m') > 59 || Get('s') > 59)
            return null;
        if ((Get('W') ?? Get('P')) is { } number)
            return Within(FirstPeriodOf(year), FirstPeriodOf(year + 1), number, Resolution.Length);
        if (Get('J') is { } day)
            return Within(StartOf(year), StartOf(year + 1), day, MicrosecondsPerDay);

        var month = fields.TryGetValue('N', out var name)
            ? MonthNames.NumberOf(name)
            : Get('M') ?? (3 * Get('Q')) - 2 ?? (6 * Get('H')) - 5 ?? 1;
        var clock = new TimeSpan(Get('h') ?? 0, Get('m') ?? 0, Get('s') ?? 0);
        return DayOf(year, month, Get('D') ?? 1) + (clock.Ticks / TicksPerMicrosecond);

        int? Get(char letter) =>
            fields.TryGetValue(letter, out var digits)
                ? int.Parse(digits, CultureInfo.InvariantCulture)
                : null;
    }

    private string WriteFields(long time, DateTime date)
    {
        var year = date.Year;
        var number = 0;
        if ((Fields.Has('W') || Fields.Has('P')) && year is >= MinYear and <= MaxYear)
        {
            year = Enumerable.Range(year - 1, 3).Last(each => FirstPeriodOf(each) <= time);
            number = (int)((time - FirstPeriodOf(year)) / Resolution.Length) + 1;
        }

        return Fields.Write(Months?[date.Month - 1], letter => letter switch
            {
                'Y' => year,
                'y' => year % Century,
                'H' => (date.Month + 5) / 6,
                'Q' => (date.Month + 2) / 3,
                'M' => date.Month,
                'J' => date.DayOfYear,
                'D' => date.Day,
                'h' => date.Hour,
                'm' => date.Minute,
                's' => date.Second,
                _ => number,
            });
    }

    /// <summary>Returns the start of a year's first week or numbered period.</summary>
    private long FirstPeriodOf(int year)
    {
        if (PeriodsPerYear is { } count)
            return (year - DateTime.UnixEpoch.Year) * count * Resolution.Length;

        var fourth = new DateTime(year, 1, 4, 0, 0, 0, DateTimeKind.Utc);
        return DatasetDates.Of(
            fourth.AddDays(-((fourth.DayOfWeek - (WeekStart ?? DayOfWeek.Monday) + 7) % 7))
        );
    }
}
