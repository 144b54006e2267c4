namespace OrleansMl.Cluster.Tests.Serving.Soak;

/// <summary>Estimates memory growth with the outlier-resistant Theil-Sen slope. Uses each minute's lowest sample, which includes the least uncollected garbage.</summary>
internal static class MemoryTrend
{
    /// <summary>The minimum minutes after warm-up for a meaningful slope.</summary>
    public const int LeastMinutes = 8;

    /// <summary>Bytes a minute, from samples by their minute since the start; null: too few minutes.</summary>
    public static double? Slope(IEnumerable<(double Minute, double Bytes)> samples, double warmUp)
    {
        var lows = samples
            .Where(sample => sample.Minute >= warmUp)
            .GroupBy(sample => (int)Math.Floor(sample.Minute))
            .Select(minute => (minute.Key, Low: minute.Min(sample => sample.Bytes)))
            .OrderBy(minute => minute.Key)
            .ToList();
        if (lows.Count < LeastMinutes)
            return null;
        var slopes = new List<double>();
        for (var i = 0; i < lows.Count; i++)
        {
            for (var j = i + 1; j < lows.Count; j++)
                slopes.Add((lows[j].Low - lows[i].Low) / (lows[j].Key - lows[i].Key));
        }
        slopes.Sort();
        var middle = slopes.Count / 2;
        return slopes.Count % 2 == 1 ? slopes[middle] : (slopes[middle - 1] + slopes[middle]) / 2;
    }
}
