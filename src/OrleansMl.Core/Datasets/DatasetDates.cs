using System.Globalization;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Datasets;

/// <summary>Formats and parses <see cref="Contracts.Datasets.ColumnKind.Date"/> values: <c>2024-01-15</c>, <c>2024-01-15 09:07:00</c>.</summary>
public static class DatasetDates
{
    /// <summary>The length of the longest formatted date, <c>2024-01-15 09:07:00.123456</c>.</summary>
    public const int LongestText = 26;

    /// <summary>The minimum value: the start of year 1.</summary>
    public static long Earliest { get; } = Of(DateTime.MinValue);

    /// <summary>The maximum value: the end of year 9999.</summary>
    public static long Latest { get; } = Of(DateTime.MaxValue);

    /// <summary>Converts a date to microseconds since 1970-01-01, ignoring its <see cref="DateTime.Kind"/> and truncating fractions.</summary>
    public static long Of(DateTime date) =>
        (date.Ticks / TimeSpan.TicksPerMicrosecond)
        - (DateTime.UnixEpoch.Ticks / TimeSpan.TicksPerMicrosecond);

    /// <summary>Converts microseconds since 1970-01-01 to the nearest date within the years 1 to 9999.</summary>
    public static DateTime ToDate(long microseconds) =>
        DateTime.UnixEpoch.AddTicks(
            Math.Clamp(microseconds, Earliest, Latest) * TimeSpan.TicksPerMicrosecond
        );

    /// <summary>Formats a date, omitting the time at midnight. Values outside years 1 to 9999 are written as raw numbers.</summary>
    public static string Format(long microseconds)
    {
        Span<char> buffer = stackalloc char[LongestText];
        return buffer[..Format(microseconds, buffer)].ToString();
    }

    /// <summary>Writes the result of <see cref="Format(long)"/> to a buffer of at least <see cref="LongestText"/> characters and returns its length.</summary>
    public static int Format(long microseconds, Span<char> buffer)
    {
        int length;
        if (microseconds < Earliest || microseconds > Latest)
        {
            microseconds.TryFormat(buffer, out length, default, CultureInfo.InvariantCulture);
            return length;
        }
        var date = DateTime.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond);
        date.TryFormat(buffer, out length, ValueText.FormatOf(date), CultureInfo.InvariantCulture);
        return length;
    }

    /// <summary>Parses an ISO date with a space or <c>T</c> before the time. Values with an offset or <c>Z</c> are converted to UTC.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out long microseconds)
    {
        var date = ValueText.ToDate(text);
        microseconds = date is null ? 0 : Of(date.Value);
        return date is not null;
    }
}
