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
}
