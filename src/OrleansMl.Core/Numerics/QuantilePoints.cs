using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Numerics;

/// <summary>Operations on CDF points. Values and ranks ascend, and the last rank equals the count.</summary>
internal static class QuantilePoints
{
    /// <summary>Downsamples to evenly spaced ranks, keeping the first and last points. Ranks are unchanged.</summary>
    public static IReadOnlyList<QuantilePoint> Thin(IReadOnlyList<QuantilePoint> points, int max)
    {
        if (points.Count <= max)
            return points;
        if (max < 2)
            return [];
        var total = points[^1].Rank;
        var parts = max - 1;
        var kept = new List<QuantilePoint>(max) { points[0] };
        var next = (points[0].Rank * parts / total) + 1;
        for (var i = 1; i < points.Count - 1 && kept.Count < parts; i++)
        {
            // A value that spans two steps leaves room for its predecessor, whose rows would otherwise count as its own.
            var precedesFrequent = (points[i + 1].Rank - points[i].Rank) * parts >= 2 * total;
            if (points[i].Rank * parts < next * total && !precedesFrequent)
                continue;
            kept.Add(points[i]);
            next = (points[i].Rank * parts / total) + 1;
        }
        kept.Add(points[^1]);
        return kept;
    }

    /// <summary>
    /// Merges two distributions, interpolating each side's rank linearly at the other's values. The error is at most the rank gap between
    /// adjacent points, which is large just below a very frequent value.
    /// </summary>
    public static IReadOnlyList<QuantilePoint> Combine(
        IReadOnlyList<QuantilePoint> left,
        IReadOnlyList<QuantilePoint> right,
        int max
    )
    {
        if (left.Count == 0 || right.Count == 0)
            return left.Count == 0 ? right : left;
        var points = new List<QuantilePoint>(left.Count + right.Count);
        var i = 0;
        var j = 0;
        while (i < left.Count || j < right.Count)
        {
            var value =
                j == right.Count || (i < left.Count && left[i].Value <= right[j].Value)
                    ? left[i].Value
                    : right[j].Value;
            while (i < left.Count && left[i].Value <= value)
                i++;
            while (j < right.Count && right[j].Value <= value)
                j++;
            points.Add(
                new QuantilePoint
                {
                    Value = value,
                    Rank = (long)RankAt(left, i, value) + (long)RankAt(right, j, value),
                }
            );
        }
        return Thin(points, max);
    }

    /// <summary>Builds exact points from value counts.</summary>
    public static IReadOnlyList<QuantilePoint> Of(IEnumerable<(double Value, long Count)> values)
    {
        var rank = 0L;
        List<QuantilePoint> points = [];
        foreach (var (value, count) in values.OrderBy(v => v.Value))
        {
            rank += count;
            points.Add(new QuantilePoint { Value = value, Rank = rank });
        }
        return [.. points];
    }

    /// <summary>Returns a quantile: the smallest point whose rank reaches the given fraction of the count.</summary>
    public static double ValueAt(IReadOnlyList<QuantilePoint> points, double share)
    {
        var rank = share * points[^1].Rank;
        foreach (var point in points)
        {
            if (point.Rank >= rank)
                return point.Value;
        }
        return points[^1].Value;
    }

    /// <summary>Estimates the number of values at or below a value by linear interpolation. Returns 0 below the first point.</summary>
    public static double RankAt(IReadOnlyList<QuantilePoint> points, double value)
    {
        var after = 0;
        while (after < points.Count && points[after].Value <= value)
            after++;
        return RankAt(points, after, value);
    }

    // The points before 'after' are at or below the value.
    private static double RankAt(IReadOnlyList<QuantilePoint> points, int after, double value)
    {
        if (after == 0)
            return 0;
        var below = points[after - 1];
        if (after == points.Count || below.Value == value)
            return below.Rank;
        var above = points[after];
        var part = (value - below.Value) / (above.Value - below.Value);
        return below.Rank + ((above.Rank - below.Rank) * part);
    }
}
