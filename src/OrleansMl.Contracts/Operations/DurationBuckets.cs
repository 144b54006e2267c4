using System.Globalization;

namespace OrleansMl.Contracts.Operations;

/// <summary>Logarithmically spaced bucket bounds for duration histograms, so that percentiles have the same relative accuracy for microseconds and minutes.</summary>
public static class DurationBuckets
{
    /// <summary>
    /// The default number of buckets per factor of ten. With this many buckets, estimated percentiles are off by at most 5%, even if all
    /// durations are equal.
    /// </summary>
    public const int PerDecade = 50;

    /// <summary>Returns the bounds between two powers of ten, both inclusive.</summary>
    /// <param name="shortest">The exponent of the smallest bound: −6 is a microsecond if the unit is seconds.</param>
    /// <param name="longest">The exponent of the largest bound.</param>
    /// <param name="perDecade">The number of bounds per factor of ten.</param>
    public static double[] Between(int shortest, int longest, int perDecade = PerDecade)
    {
        var bounds = new double[(longest - shortest) * perDecade + 1];
        for (var i = 0; i < bounds.Length; i++)
        {
            // Three digits, read and not computed: 0.0012 and no 0.0012000000000000001 in each of its lines.
            var digits = (int)Math.Round(Math.Pow(10, 2 + i % perDecade / (double)perDecade));
            bounds[i] = double.Parse(
                $"{digits}e{shortest + i / perDecade - 2}",
                CultureInfo.InvariantCulture
            );
        }
        return bounds;
    }
}
