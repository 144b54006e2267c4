using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansMl.Core.Operations;

/// <summary>Parses dates and timestamps in options, query parameters and stream positions.</summary>
public static partial class TimeInput
{
    /// <summary>Parses a time, but rejects a date whose day and month could be swapped, such as 01.10.2026 or 10/01/2026.</summary>
    /// <param name="text">The date or timestamp.</param>
    /// <param name="zone">The time zone of a value without a UTC offset.</param>
    /// <param name="time">The time, if the method returns true.</param>
    public static bool TryParse(string text, DateTimeStyles zone, out DateTimeOffset time)
    {
        ArgumentNullException.ThrowIfNull(text);
        return DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, zone, out time)
            && !IsAmbiguous(text);
    }

    /// <summary>Whether swapping the day and the month of a date gives another valid date.</summary>
    public static bool IsAmbiguous(string text) =>
        DateTimeOffset.TryParse(
            text,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        )
        && time.Day <= 12
        && time.Day != time.Month
        && DayAndMonthFirst().IsMatch(text);

    /// <summary>Returns a sentence to append to the error for an ambiguous date, or else an empty string.</summary>
    public static string Hint(string text) =>
        IsAmbiguous(text) ? " The order of day and month is ambiguous." : "";

    // Two numbers of one or two digits, at the start or after a time of day.
    [GeneratedRegex(
        @"^\s*(?:[0-9]{1,2}:[0-9:.]+\s*(?:[AaPp][Mm])?[\s,]+)?[0-9]{1,2}[\s,./-]+[0-9]{1,2}(?![0-9:])"
    )]
    private static partial Regex DayAndMonthFirst();
}
