using System.Globalization;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables.Cells;

/// <summary>Detects spreadsheet serial dates (days since 1900), which appear when a date is saved unformatted. 44941 is 15 January 2023.</summary>
internal static class SpreadsheetDay
{
    // From 1954 to 2064.
    private const int FirstDay = 20_000;
    private const int LastDay = 60_000;

    // From 2000 to 2034, used when nothing else suggests dates.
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

    /// <summary>Parses a possible serial date, whose fraction is the time of day.</summary>
    public static bool TryRead(ReadOnlySpan<char> cell, out double day) =>
        double.TryParse(
            cell,
            NumberStyles.AllowDecimalPoint,
            CultureInfo.InvariantCulture,
            out day
        );

    /// <summary>Checks whether a serial date is in the range typical of current data.</summary>
    public static bool IsRecent(double day) => day is >= FirstRecentDay and <= LastRecentDay;

    /// <summary>Returns a note that a numeric column may hold dates; null if neither its name nor its values suggest so.</summary>
    public static string? Note(string name, ColumnTypeEvidence evidence) =>
        evidence.FirstWord is { } first
        && TryRead(first, out var day)
        && day is > FirstDay and < LastDay
        && (
            evidence is { AreRecentDays: true, HasMoreWords: true }
            || DayNames.Any(d => name.Contains(d, StringComparison.OrdinalIgnoreCase))
        )
            ? Invariant(
                $"but {day} may be a spreadsheet serial date for {DateTime.FromOADate(day):d MMMM yyyy} (format it as a date in the spreadsheet and save the file again)"
            )
            : null;
}
