using System.Globalization;

namespace OrleansMl.Core.Documents;

/// <summary>Parses and formats durations such as <c>90s</c>, <c>15m</c>, <c>12h</c> and <c>7d</c>.</summary>
public static class DurationText
{
    internal const int MaxDigits = 6;
    internal const string Units = "smhd";

    private static readonly int[] Seconds = [1, 60, 60 * 60, 24 * 60 * 60];

    /// <summary>Parses a duration to seconds, or returns null if it is invalid.</summary>
    public static long? SecondsOf(string text) =>
        text is [.. var digits, var unit]
        && Units.IndexOf(unit, StringComparison.Ordinal) is >= 0 and var place
        && digits.Length <= MaxDigits
        && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count > 0
            ? count * Seconds[place]
            : null;

    /// <summary>Formats a duration in the largest unit that divides it evenly.</summary>
    public static string Format(TimeSpan span)
    {
        var place = Array.FindLastIndex(Seconds, unit => span.TotalSeconds % unit == 0);
        return $"{span.TotalSeconds / Seconds[place]:0}{Units[place]}";
    }
}
