using System.Globalization;

namespace OrleansMl.Contracts.Operations;

/// <summary>
/// Logarithmically spaced bucket bounds for histograms of durations. With this spacing, estimated percentiles have the same relative
/// error, whether the durations are microseconds or minutes.
/// </summary>
internal static class DurationBuckets
{
    /// <summary>
    /// The default number of histogram buckets for each tenfold increase in duration. At this resolution, a percentile estimated from the
    /// histogram is within 5% of the true value.
    /// </summary>
    public const int PerDecade = 50;

    /// <summary>Returns histogram bucket bounds for a range such as 0.001 to 100. Both ends are powers of ten and are included.</summary>
    /// <param name="shortest">The base-10 exponent of the smallest bound. For example, −6 means one microsecond if durations are in seconds.</param>
    /// <param name="longest">The base-10 exponent of the largest bound.</param>
    /// <param name="perDecade">The number of bucket bounds for each tenfold increase in duration.</param>
    public static double[] Between(int shortest, int longest, int perDecade = PerDecade)
    {
        var bounds = new double[(longest - shortest) * perDecade + 1];
        for (var i = 0; i < bounds.Length; i++)
        {
            // Round to three digits by parsing, so that metric lines show 0.0012 rather than 0.0012000000000000001.
            var digits = (int)Math.Round(Math.Pow(10, 2 + i % perDecade / (double)perDecade));
            bounds[i] = double.Parse(
                FormattableString.Invariant($"{digits}e{shortest + i / perDecade - 2}"),
                CultureInfo.InvariantCulture
            );
        }
        return bounds;
    }
}
