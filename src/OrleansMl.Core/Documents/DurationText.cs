using System.Globalization;

namespace OrleansMl.Core.Documents;

/// <summary>A span of time as people write it: <c>90s</c>, <c>15m</c>, <c>12h</c>, <c>7d</c>.</summary>
public static class DurationText
{
    internal const int MaxDigits = 6;
    internal const string Units = "smhd";

    private static readonly int[] Seconds = [1, 60, 60 * 60, 24 * 60 * 60];

    /// <summary>Its seconds; null: it is none.</summary>
    public static long? SecondsOf(string text) =>
        text is [.. var digits, var unit]
        && Units.IndexOf(unit, StringComparison.Ordinal) is >= 0 and var place
        && digits.Length <= MaxDigits
        && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count > 0
            ? count * Seconds[place]
            : null;

    /// <summary>Writes it in the largest unit that fits.</summary>
    public static string Format(TimeSpan span)
    {
        var place = Array.FindLastIndex(Seconds, unit => span.TotalSeconds % unit == 0);
        return $"{span.TotalSeconds / Seconds[place]:0}{Units[place]}";
    }
}
