using System.Globalization;

namespace OrleansMl.Console.Charts;

/// <summary>The attribute values of the console's interactive series. Their axes and labels come from <c>OrleansMl.Core.Charts</c>.</summary>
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
}
