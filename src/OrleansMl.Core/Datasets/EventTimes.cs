using System.Globalization;

namespace OrleansMl.Core.Datasets;

/// <summary>Reads timestamps in the forms that producers of JSON events use.</summary>
internal static class EventTimes
{
    // 1980 to 2200 in seconds. The range spans less than a factor of 1,000, so a number fits at most one unit, and 20250401 fits none.
    private const decimal EarliestUnixTime = 315_532_800;
    private const decimal LatestUnixTime = 7_258_118_400;

    private static readonly decimal[] UnitsPerSecond = [1, 1_000, 1_000_000, 1_000_000_000];

    /// <summary>Parses ISO 8601, or a Unix time in seconds, milliseconds, microseconds or nanoseconds; null: the text is neither.</summary>
    /// <returns>Microseconds since 1970.</returns>
    public static long? Parse(string text)
    {
        if (DatasetDates.TryParse(text, out var time))
            return time;
        if (!decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var unix))
            return null;

        foreach (var units in UnitsPerSecond)
        {
            if (unix / units is >= EarliestUnixTime and < LatestUnixTime and var seconds)
                return (long)(seconds * 1_000_000);
        }
        return null;
    }
}
