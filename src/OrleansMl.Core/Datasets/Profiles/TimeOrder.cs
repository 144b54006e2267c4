using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Datasets.Profiles;

/// <summary>Tests whether a column's values depend on the position of their row, as in data that was recorded over time.</summary>
/// <remarks>
/// Both tests use ranks, so outliers and the column's scale do not matter. The lag-1 autocorrelation of the ranks finds short-range dependence;
/// under independence, its standard error is about 1/√n. A Kruskal-Wallis test between eight consecutive periods finds a slow drift that is too
/// small to show between neighbors. The thresholds are strict, because every column is tested.
/// </remarks>
internal static class TimeOrder
{
    private const double MinCorrelation = 0.1;
    private const double StandardErrors = 4;
    private const int Periods = 8;
    private const int MinPeriodRows = 10;

    /// <summary>Whether neighboring values are correlated, or the periods differ by more than sampling noise.</summary>
    /// <param name="values">The values that are not missing, in the order of their rows.</param>
    /// <param name="sorted">The same values in ascending order.</param>
    public static bool DependsOnPosition(double[] values, double[] sorted)
    {
        // Under independence, the sum has 7 degrees of freedom, and exceeds this once in 100,000 columns.
        const double MaxChiSquared = 35;
        if (!Varies(sorted))
            return false;

        var ranks = CenteredRanks(values, sorted);
        if (AreAutocorrelated(ranks, sorted))
            return true;
        if (sorted.Length < Periods * MinPeriodRows)
            return false;

        var between = SplitIntoPeriods(ranks)
            .Sum(period => Math.Pow(period.Sum(), 2) / period.Length);
        return between
            > MaxChiSquared * TensorPrimitives.SumOfSquares<double>(ranks) / ranks.Length;
    }

    /// <summary>Whether the ranks of consecutive values are significantly correlated.</summary>
    /// <param name="values">The values that are not missing, in the order of their rows.</param>
    /// <param name="sorted">The same values in ascending order.</param>
    public static bool IsAutocorrelated(double[] values, double[] sorted) =>
        Varies(sorted) && AreAutocorrelated(CenteredRanks(values, sorted), sorted);

    /// <summary>Divides values into up to eight consecutive periods of equal length.</summary>
    public static double[][] SplitIntoPeriods(double[] values)
    {
        var count = Math.Clamp(values.Length / MinPeriodRows, 1, Periods);
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(i =>
                    values[(values.Length * i / count)..(values.Length * (i + 1) / count)]
                ),
        ];
    }

    private static bool Varies(double[] sorted) => sorted.Length >= 3 && sorted[0] != sorted[^1];

    private static bool AreAutocorrelated(double[] ranks, double[] sorted)
    {
        var correlation =
            TensorPrimitives.Dot<double>(ranks.AsSpan(1), ranks.AsSpan(..^1))
            / TensorPrimitives.SumOfSquares<double>(ranks);

        // In a column that is nearly constant, only the few other values carry information.
        var informative = Math.Min(
            sorted.Length,
            2 * (sorted.Length - sorted.CountBy(value => value).Max(pair => pair.Value))
        );
        return correlation > Math.Max(MinCorrelation, StandardErrors / Math.Sqrt(informative));
    }

    private static double[] CenteredRanks(double[] values, double[] sorted)
    {
        var ranks = Array.ConvertAll(values, value =>
        {
            var (below, equal) = OrderStatistics.Locate(sorted, value);
            return (2.0 * below) + equal;
        });
        TensorPrimitives.Subtract(ranks, ranks.Average(), ranks);
        return ranks;
    }
}
