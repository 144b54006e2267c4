using System.Globalization;
using static System.FormattableString;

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

    /// <summary>Rounds a duration for display: <c>250 µs</c>, <c>8.3 s</c>, <c>1 min 37 s</c>, <c>2 h 5 min</c> or <c>2.5 days</c>.</summary>
    public static string Describe(double seconds) =>
        seconds switch
        {
            <= 0 => "0 s",
            < 1e-3 => Invariant($"{seconds * 1e6:0} µs"),
            < 0.01 => Invariant($"{seconds * 1e3:0.##} ms"),
            < 0.1 => Invariant($"{seconds * 1e3:0.#} ms"),
            < 1 => Invariant($"{seconds * 1e3:0} ms"),
            < 59.95 => Invariant($"{seconds:0.#} s"),
            < 3_599.5 => InTwoUnits(seconds, "min", "s"),
            < 2 * TimeSpan.SecondsPerDay => InTwoUnits(seconds / 60, "h", "min"),
            _ => Invariant($"{seconds / TimeSpan.SecondsPerDay:#,0.#} days"),
        };

    private static string InTwoUnits(double count, string large, string small)
    {
        var (whole, rest) = Math.DivRem((int)Math.Round(count), 60);
        return rest == 0
            ? Invariant($"{whole} {large}")
            : Invariant($"{whole} {large} {rest} {small}");
    }
}
