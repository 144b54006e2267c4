using System.Globalization;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>A spreadsheet saves a date that isn't shown as one as the days since 1900: 44941 is 15 January 2023.</summary>
internal static class SpreadsheetDay
{
    // From 1954 to 2064.
    private const int FirstDay = 20_000;
    private const int LastDay = 60_000;

    // From 2000 to 2034: where nothing else speaks of dates.
    private const int FirstRecentDay = 36_526;
    private const int LastRecentDay = 49_309;

    private static readonly string[] DayNames =
    [
        "date",
        "day",
        "time",
        "datum",
        "fecha",
        "joined",
        "birth",
        "born",
        "dob",
        "start",
        "since",
        "until",
        "created",
        "signed",
        "hired",
        "ordered",
        "shipped",
        "delivered",
        "opened",
        "closed",
        "updated",
        "expir",
        "admi",
        "_at",
        "_on",
    ];

    /// <summary>Reads a number that may be such a day, with its time behind the point.</summary>
    public static bool TryRead(ReadOnlySpan<char> cell, out double day) =>
        double.TryParse(cell, NumberStyles.AllowDecimalPoint, null, out day);

    /// <summary>Whether the day is one of those that most tables of today tell of.</summary>
    public static bool IsRecent(double day) => day is >= FirstRecentDay and <= LastRecentDay;

    /// <summary>Says that a column of numbers may be one of dates; null when neither its name nor all of its numbers speak for it.</summary>
    /// <param name="name">The column's name.</param>
    /// <param name="facts">Of its cells.</param>
    public static string? Note(string name, ColumnTypeEvidence facts) =>
        facts.FirstWord is { } first
        && TryRead(first, out var day)
        && day is > FirstDay and < LastDay
        && (
            facts is { AreRecentDays: true, HasMoreWords: true }
            || DayNames.Any(d => name.Contains(d, StringComparison.OrdinalIgnoreCase))
        )
            ? $"but {day} may be a spreadsheet serial date for {DateTime.FromOADate(day):d MMMM yyyy} (format it as a date in the spreadsheet and save the file again)"
            : null;
}
