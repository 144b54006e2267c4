namespace OrleansMl.Core.Serving.Traffic;

/// <summary>A compact, mergeable histogram with four buckets per doubling, from 1 µs to about 70 s. Percentiles are accurate to 10%.</summary>
public static class LatencyHistogram
{
    public const int Buckets = 105;

    private const int PerDoubling = 4;

    /// <summary>The bucket of a time in seconds.</summary>
    public static int Bucket(double seconds) =>
        seconds <= 1e-6 ? 0 : Math.Min(Buckets - 1, (int)(Math.Log2(seconds * 1e6) * PerDoubling));

    /// <summary>Returns a latency quantile in seconds, at its bucket's geometric midpoint; null if there are no samples.</summary>
    /// <param name="counts">Counts by bucket; may be empty.</param>
    /// <param name="part">The quantile, from 0 to 1.</param>
    public static double? Percentile(IReadOnlyList<long> counts, double part)
    {
        ArgumentNullException.ThrowIfNull(counts);
        var total = counts.Sum();
        if (total == 0)
            return null;
        var rank = Math.Max(1, (long)Math.Ceiling(part * total));
        var bucket = 0;
        for (long below = counts[0]; below < rank; below += counts[bucket])
            bucket++;
        return Math.Pow(2, (bucket + 0.5) / PerDoubling) * 1e-6;
    }
}
