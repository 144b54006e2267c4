using System.Globalization;

namespace OrleansMl.Console.Charts;

/// <summary>The attribute values and labels that charts share.</summary>
internal static class ChartDrawing
{
    /// <summary>The number of series that differ by color alone.</summary>
    public const int Colors = 10;

    private const int DashPatterns = 5;

    /// <summary>Returns the CSS classes of a series. When the colors run out, they repeat with another dash pattern.</summary>
    public static string ClassOf(int style) =>
        style < Colors ? $"s{style}" : $"s{style % Colors} d{style / Colors % DashPatterns}";

    public static string At(double place) =>
        double.IsFinite(place) ? place.ToString("0.#", CultureInfo.InvariantCulture) : "0";

    /// <summary>Shortens a label by removing its end.</summary>
    public static string Shorten(string text, int length) =>
        text.Length <= length ? text : $"{string.Concat(text.EnumerateRunes().Take(length - 1))}…";

    /// <summary>Shortens a dotted name by removing its start, which says the least.</summary>
    public static string ShortenName(string name, int length) =>
        name.Length <= length
            ? name
            : $"…{string.Concat(name.EnumerateRunes().TakeLast(length - 1)).TrimStart('.')}";
}
