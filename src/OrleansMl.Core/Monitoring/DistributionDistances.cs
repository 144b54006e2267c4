using System.Numerics;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Monitoring;

/// <summary>
/// How far counts over bins or categories are from a reference's over the same. Shares p are the live ones, q the reference's.
/// All need a value on either side.
/// </summary>
public static class DistributionDistances
{
    /// <summary>
    /// The share that an empty bin counts as in <see cref="PopulationStability"/>, where ln(0) would make one value of a bin
    /// that the reference never had outweigh everything.
    /// </summary>
    public const double LeastShare = 1e-4;

    /// <summary>
    /// The population stability index, Σ (p − q) · ln(p / q): the sum of both Kullback-Leibler divergences (Jeffreys, 1946).
    /// Credit scoring reads below 0.1 as no, 0.1 to 0.25 as some and above as a large change (Siddiqi, Credit Risk Scorecards,
    /// 2006). Of n live values alike it is about (bins − 1) · (1/n + 1/m) for a reference of m (Yurdakul and Naranjo, Journal of
    /// Risk Model Validation 14(3), 2020), so that few values need a larger bound. Shares below <see cref="LeastShare"/> count as that.
    /// </summary>
    public static double PopulationStability<T>(IReadOnlyList<T> live, IReadOnlyList<T> reference)
        where T : INumber<T>
    {
        var (n, m) = Totals(live, reference);
        var sum = 0.0;
        for (var i = 0; i < live.Count; i++)
        {
            var p = Math.Max(LeastShare, Share(live[i], n));
            var q = Math.Max(LeastShare, Share(reference[i], m));
            sum += (p - q) * Math.Log(p / q);
        }
        return sum;
    }

    /// <summary>
    /// The Jensen-Shannon distance to the base 2, the square root of <see cref="JensenShannonDivergence{T}"/>: a metric, 0 for the
    /// same shares to 1 for none in common (Endres and Schindelin, IEEE Transactions on Information Theory 49(7), 2003).
    /// </summary>
    public static double JensenShannon<T>(IReadOnlyList<T> live, IReadOnlyList<T> reference)
        where T : INumber<T> => Math.Sqrt(JensenShannonDivergence(live, reference));

    /// <summary>The Jensen-Shannon divergence to the base 2, ½ Σ p log₂(p/a) + ½ Σ q log₂(q/a) with a = (p + q) / 2 (Lin, IEEE Transactions on Information Theory 37(1), 1991).</summary>
    public static double JensenShannonDivergence<T>(
        IReadOnlyList<T> live,
        IReadOnlyList<T> reference
    )
        where T : INumber<T>
    {
        var (n, m) = Totals(live, reference);
        var sum = 0.0;
        for (var i = 0; i < live.Count; i++)
        {
            var (p, q) = (Share(live[i], n), Share(reference[i], m));
            var middle = (p + q) / 2;
            if (p > 0)
                sum += p * Math.Log2(p / middle);
            if (q > 0)
                sum += q * Math.Log2(q / middle);
        }
        // Rounding may leave the sum of the same shares a little off zero.
        return Math.Clamp(sum / 2, 0, 1);
    }

    /// <summary>The L∞ (Chebyshev) distance, max |p − q|: the largest change of any one share, which says at once what it is about.</summary>
    public static double Chebyshev<T>(IReadOnlyList<T> live, IReadOnlyList<T> reference)
        where T : INumber<T>
    {
        var (n, m) = Totals(live, reference);
        var most = 0.0;
        for (var i = 0; i < live.Count; i++)
            most = Math.Max(most, Math.Abs(Share(live[i], n) - Share(reference[i], m)));
        return most;
    }

    /// <summary>
    /// Two histograms with borders of their own as counts over the same parts: both are cut at all borders, and each part keeps its share
    /// by width.
    /// </summary>
    /// <param name="live">A histogram as points of its cumulative distribution: borders, and how much lies at or below each.</param>
    /// <param name="reference">The other.</param>
    public static (double[] Live, double[] Reference) Cut(
        IReadOnlyList<QuantilePoint> live,
        IReadOnlyList<QuantilePoint> reference
    )
    {
        ArgumentNullException.ThrowIfNull(live);
        ArgumentNullException.ThrowIfNull(reference);
        double[] borders =
        [
            .. live.Concat(reference).Select(point => point.Value).Distinct().Order(),
        ];
        return (PartsOf(live, borders), PartsOf(reference, borders));
    }

    private static double[] PartsOf(IReadOnlyList<QuantilePoint> histogram, double[] borders)
    {
        double[] ranks = [.. borders.Select(border => QuantilePoints.RankAt(histogram, border))];
        // What lies at the first border is a part of its own.
        return [ranks[0], .. ranks.Skip(1).Zip(ranks, (rank, before) => rank - before)];
    }

    private static double Share<T>(T count, double all)
        where T : INumber<T> => double.CreateChecked(count) / all;

    private static (double Live, double Reference) Totals<T>(
        IReadOnlyList<T> live,
        IReadOnlyList<T> reference
    )
        where T : INumber<T>
    {
        ArgumentNullException.ThrowIfNull(live);
        ArgumentNullException.ThrowIfNull(reference);
        if (live.Count != reference.Count)
            throw new ArgumentException(
                $"The live histogram has {live.Count} bins, but the reference histogram has {reference.Count}.",
                nameof(live)
            );
        var (n, m) = (live.Sum(double.CreateChecked), reference.Sum(double.CreateChecked));
        return n > 0 && m > 0
            ? (n, m)
            : throw new ArgumentException(
                $"Both samples must be non-empty, got {n} live values and {m} reference values.",
                nameof(live)
            );
    }
}
