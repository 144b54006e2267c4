using System.Numerics;

namespace OrleansMl.Core.Numerics;

/// <summary>Exact quantiles and ranks. The quantile definitions differ by at most one rank, but exchanging them changes models and reports.</summary>
public static class OrderStatistics
{
    /// <summary>Returns the value of rank ⌊level · n⌋, counted from 0, for a level below 1.</summary>
    /// <remarks>The product has the level's precision: widened to a double, 0.9f would select rank 8 of 10 instead of 9.</remarks>
    public static T Quantile<T, TLevel>(IReadOnlyCollection<T> values, TLevel level)
        where TLevel : IFloatingPoint<TLevel> =>
        values
            .Order()
            .ElementAt(int.CreateTruncating(level * TLevel.CreateTruncating(values.Count)));

    /// <summary>Returns the value of rank ⌊level · (n − 1)⌋, like NumPy's method <c>lower</c>.</summary>
    public static double LowerQuantile(IReadOnlyCollection<double> values, double level) =>
        values.Order().ElementAt((int)(level * (values.Count - 1)));

    /// <summary>Returns the middle value, or the mean of the two middle values.</summary>
    public static double Median(IReadOnlyCollection<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    public static int CountBelow(ReadOnlySpan<double> sorted, double bound) =>
        Rank(sorted, bound, orEqual: false);

    public static int CountAtMost(ReadOnlySpan<double> sorted, double bound) =>
        Rank(sorted, bound, orEqual: true);

    /// <summary>Returns how many values are below a value, and how many equal it.</summary>
    public static (int Below, int Equal) Locate(ReadOnlySpan<double> sorted, double value)
    {
        // Most numbers have no ties, which saves the second search.
        var below = CountBelow(sorted, value);
        var rest = sorted[below..];
        var hasTies = rest.Length > 1 && rest[1] <= value;
        return (below, CountAtMost(hasTies ? rest : rest[..Math.Min(1, rest.Length)], value));
    }

    private static int Rank(ReadOnlySpan<double> sorted, double bound, bool orEqual)
    {
        var low = 0;
        var high = sorted.Length;
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            var isCounted = orEqual ? sorted[middle] <= bound : sorted[middle] < bound;
            (low, high) = isCounted ? (middle + 1, high) : (low, middle);
        }
        return low;
    }
}
