using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>A date cell's two interpretations, in microseconds since 1970-01-01. They are equal if the format is unambiguous.</summary>
/// <param name="DayFirst">The day-first value; null if invalid.</param>
/// <param name="MonthFirst">The month-first value; null if invalid.</param>
internal readonly record struct DateCell(long? DayFirst, long? MonthFirst)
{
    /// <summary>Whether the date is ambiguous, like 03/04/2025.</summary>
    public bool IsAmbiguous => DayFirst is { } day && MonthFirst is { } month && day != month;

    /// <summary>The written offset from UTC in microseconds, which is already subtracted.</summary>
    public long Offset { get; init; }

    /// <summary>The year, from 0 to 99, if it has two digits. The values then take it to be from 2000 to 2099.</summary>
    public int? ShortYear { get; init; }

    /// <summary>Returns the latest year with these two digits that is not after <paramref name="lastYear"/>.</summary>
    public static int YearOf(int shortYear, int lastYear) =>
        lastYear - ((lastYear - shortYear) % 100);

    /// <summary>Moves a date with a two-digit year into the hundred years that end with <paramref name="lastYear"/>.</summary>
    public DateCell Until(int lastYear)
    {
        if (ShortYear is not { } year)
            return this;

        var years = YearOf(year, lastYear) - (2000 + year);
        return this with
        {
            DayFirst = AddYears(DayFirst, years),
            MonthFirst = AddYears(MonthFirst, years),
        };
    }

    private long? AddYears(long? time, int years) =>
        time is { } utc
            ? DatasetDates.Of(
                DateTime
                    .UnixEpoch.AddTicks((utc + Offset) * TimeSpan.TicksPerMicrosecond)
                    .AddYears(years)
            ) - Offset
            : null;
}
