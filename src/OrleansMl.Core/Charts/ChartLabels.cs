using System.Globalization;

namespace OrleansMl.Core.Charts;

/// <summary>Fits names and numbers into the space of a label.</summary>
public static class ChartLabels
{
    /// <summary>Formats a number with three significant digits.</summary>
    public static string Number(double value) =>
        Math.Abs(value) switch
        {
            >= 1e9 or (> 0 and < 1e-4) => value.ToString("0.#e+0", CultureInfo.InvariantCulture),
            >= 100 => value.ToString("0", CultureInfo.InvariantCulture),
            _ => value.ToString("G3", CultureInfo.InvariantCulture),
        };

    /// <summary>Shortens a label by removing its end, without splitting a surrogate pair.</summary>
    public static string Shorten(string text, int length) =>
        text.Length <= length
            ? text
            : $"{text[..(char.IsHighSurrogate(text[length - 2]) ? length - 2 : length - 1)]}…";

    /// <summary>Shortens a dotted name by removing its start, which says the least.</summary>
    public static string ShortenName(string name, int length) =>
        name.Length <= length
            ? name
            : $"…{string.Concat(name.EnumerateRunes().TakeLast(length - 1)).TrimStart('.')}";
}
