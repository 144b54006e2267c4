using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>Centered filters for values with gaps. A window is cut off at the series' ends.</summary>
internal static class Filters
{
    /// <param name="reach">The values on each side of the center.</param>
    public static double[] MovingMean(double[] values, int reach)
    {
        var means = new double[values.Length];
        var sum = 0.0;
        var count = 0;
        for (var i = -reach; i < values.Length; i++)
        {
            Add(i + reach, 1);
            Add(i - reach - 1, -1);
            if (i >= 0)
                means[i] = count > 0 ? sum / count : double.NaN;
        }
        return means;

        void Add(int position, int sign)
        {
            if (!IsObserved(values, position))
                return;
            sum += sign * values[position];
            count += sign;
        }
    }

    /// <summary>Unlike a mean, a median keeps the edges of a peak sharp.</summary>
    public static double[] MovingMedian(double[] values, int reach)
    {
        var medians = new double[values.Length];
        List<double> sorted = [];
        for (var i = -reach; i < values.Length; i++)
        {
            if (IsObserved(values, i + reach))
            {
                var place = sorted.BinarySearch(values[i + reach]);
                sorted.Insert(place < 0 ? ~place : place, values[i + reach]);
            }
            if (IsObserved(values, i - reach - 1))
                sorted.RemoveAt(sorted.BinarySearch(values[i - reach - 1]));
            if (i >= 0)
                medians[i] =
                    sorted.Count > 0
                        ? (sorted[sorted.Count / 2] + sorted[(sorted.Count - 1) / 2]) / 2
                        : double.NaN;
        }
        return medians;
    }

    /// <summary>Subtracts from each value the mean of its phase.</summary>
    public static double[] RemoveSeason(double[] values, int period)
    {
        var sums = new double[period];
        var counts = new int[period];
        for (var i = 0; i < values.Length; i++)
        {
            if (double.IsNaN(values[i]))
                continue;
            sums[i % period] += values[i];
            counts[i % period]++;
        }

        var result = new double[values.Length];
        for (var i = 0; i < values.Length; i++)
            result[i] = values[i] - (sums[i % period] / counts[i % period]);
        return result;
    }

    public static double[] Subtract(double[] values, double[] parts)
    {
        var result = new double[values.Length];
        for (var i = 0; i < result.Length; i++)
            result[i] = values[i] - parts[i];
        return result;
    }

    /// <summary>Returns the median of the values that are not gaps; NaN if there is none.</summary>
    public static double Median(IEnumerable<double> values) =>
        OrderStatistics.Median([.. values.Where(double.IsFinite).DefaultIfEmpty(double.NaN)]);

    private static bool IsObserved(double[] values, int position) =>
        position >= 0 && position < values.Length && !double.IsNaN(values[position]);
}
