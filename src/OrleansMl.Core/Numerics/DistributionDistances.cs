using System.Numerics;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Numerics;

/// <summary>
/// Distances between live and reference counts over the same bins or categories. p denotes the live proportions and q the reference's. Both
/// sides must be non-empty.
/// </summary>
public static class DistributionDistances
{
    /// <summary>
    /// The proportion assumed for an empty bin in <see cref="PopulationStability"/>. Otherwise ln(0) would let one value in a bin absent from
    /// the reference dominate.
    /// </summary>
    public const double MinShare = 1e-4;

    /// <summary>
    /// Computes the population stability index, Σ (p − q) · ln(p / q): the sum of both Kullback-Leibler divergences (Jeffreys, 1946). Credit
    /// scoring treats below 0.1 as no shift, 0.1 to 0.25 as moderate and more as large (Siddiqi, Credit Risk Scorecards, 2006). Without drift
    /// it is about (bins − 1) · (1/n + 1/m) for n live and m reference values (Yurdakul and Naranjo, Journal of Risk Model Validation 14(3),
    /// 2020), so small samples need a higher threshold. Proportions are floored at <see cref="MinShare"/>.
    /// </summary>
    public static double PopulationStability<T>(IReadOnlyList<T> live, IReadOnlyList<T> reference)
        where T : INumber<T>
    {
        var (n, m) = Totals(live, reference);
        var sum = 0.0;
        for (var i = 0; i < live.Count; i++)
        {
            var p = Math.Max(MinShare, Share(live[i], n));
            var q = Math.Max(MinShare, Share(reference[i], m));
            sum += (p - q) * Math.Log(p / q);
        }
        return sum;
    }

    /// <summary>
    /// Computes the base-2 Jensen-Shannon distance, the square root of <see cref="JensenShannonDivergence{T}"/>. It is a metric ranging from 0
    /// for identical to 1 for disjoint distributions (Endres and Schindelin, IEEE Transactions on Information Theory 49(7), 2003).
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
            var p = Share(live[i], n);
            var q = Share(reference[i], m);
            var middle = (p + q) / 2;
            if (p > 0)
                sum += p * Math.Log2(p / middle);
            if (q > 0)
                sum += q * Math.Log2(q / middle);
        }
        // Rounding can leave identical distributions slightly off zero.
        return Math.Clamp(sum / 2, 0, 1);
    }

    /// <summary>Computes the L∞ (Chebyshev) distance, max |p − q|: the largest change in any one proportion, which is easy to interpret.</summary>
    public static double Chebyshev<T>(IReadOnlyList<T> live, IReadOnlyList<T> reference)
        where T : INumber<T>
    {
        var (n, m) = Totals(live, reference);
        var max = 0.0;
        for (var i = 0; i < live.Count; i++)
            max = Math.Max(max, Math.Abs(Share(live[i], n) - Share(reference[i], m)));
        return max;
    }

    /// <summary>Rebins two histograms onto the union of their edges, dividing counts in proportion to width.</summary>
    /// <param name="live">The live histogram as CDF points: edges with cumulative counts.</param>
    /// <param name="reference">The reference histogram in the same form.</param>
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
        // The mass at the first edge gets its own bin.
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
        var n = live.Sum(double.CreateChecked);
        var m = reference.Sum(double.CreateChecked);
        return n > 0 && m > 0
            ? (n, m)
            : throw new ArgumentException(
                $"Both samples must be non-empty, got {n} live values and {m} reference values.",
                nameof(live)
            );
    }
}
