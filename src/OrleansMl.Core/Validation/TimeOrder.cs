using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Validation;

/// <summary>Tests whether a column's values depend on the position of their row, as in data that was recorded over time.</summary>
internal static class TimeOrder
{
    private const double MinCorrelation = 0.1;
    private const double StandardErrors = 4;
    private const int Periods = 8;
    private const int MinPeriodRows = 10;

    /// <summary>Whether the ranks of consecutive values are significantly correlated.</summary>
    public static bool IsAutocorrelated(RowSample sample, int column)
    {
        var sorted = sample.Sorted(column);
        if (sorted.Length < 3 || sorted[0] == sorted[^1])
            return false;

        var ranks = sample[column]
            .Where(value => !double.IsNaN(value))
            .Select(value =>
                (double)OrderStatistics.CountAtMost(sorted, value)
                + OrderStatistics.CountAtMost(sorted, Math.BitDecrement(value))
            )
            .ToArray();
        TensorPrimitives.Subtract(ranks, ranks.Average(), ranks);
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
}
