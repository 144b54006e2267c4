using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Bundles;

/// <summary>Coarsens a column's statistics until they show no value of a single row, as extremes, quantiles and rare categories do.</summary>
public static class PortableStatistics
{
    private const int MinRows = 10;
    private const int MaxPoints = 101;
    private const double MinTiedFraction = 0.05;

    /// <param name="vocabulary">The categories that the model itself lists.</param>
    public static ColumnStatistics Of(ColumnStatistics column, IEnumerable<string> vocabulary)
    {
        var listed = vocabulary.ToHashSet(StringComparer.Ordinal);
        ValueCount[] values =
        [
            .. column.Values.Where(value =>
                value.Count >= MinRows
                || listed.Contains(value.Value)
                || bool.TryParse(value.Value, out _)
            ),
        ];
        var points = Coarsen(column.Quantiles);
        return new()
        {
            Column = column.Column,
            Count = column.Count,
            Missing = column.Missing,
            Minimum = points.FirstOrDefault()?.Value,
            Maximum = points.LastOrDefault()?.Value,
            Mean = column.Count < MinRows ? null : column.Mean,
            StandardDeviation = column.Count < MinRows ? null : column.StandardDeviation,
            Values = values,
            ValuesTruncated = column.ValuesTruncated || values.Length < column.Values.Count,
            Quantiles = points,
        };
    }

    private static QuantilePoint[] Coarsen(IReadOnlyList<QuantilePoint> all)
    {
        if (all is not [.., { Rank: >= 2 * MinRows and var total }])
            return [];

        // A point stands for the rows since the previous one, and the outermost rows join their neighbors.
        var points = QuantilePoints.Thin(all, MaxPoints);
        var inner = points
            .Select(
                (point, i) => (point.Value, point.Rank, Before: i == 0 ? 0 : points[i - 1].Rank)
            )
            .Where(point =>
                point.Rank >= MinRows
                && (point.Rank <= total - MinRows || IsTied(point.Rank - point.Before))
            )
            .ToList();
        if (inner.Count == 0)
            return [];

        var spread = QuantilePoints.ValueAt(points, 0.9) - QuantilePoints.ValueAt(points, 0.1);
        return
        [
            .. inner
                .Select(
                    (point, i) =>
                        new QuantilePoint
                        {
                            Value = IsTied(point.Rank - point.Before)
                                ? point.Value
                                : Round(point.Value, spread > 0 ? spread : Math.Abs(point.Value)),
                            Rank = i == inner.Count - 1 ? total : point.Rank,
                        }
                )
                .Aggregate(new List<QuantilePoint>(), Append),
        ];

        bool IsTied(long rows) => rows >= Math.Max(MinRows, MinTiedFraction * total);
    }

    // Rounding can make a point reach or pass its successor.
    private static List<QuantilePoint> Append(List<QuantilePoint> points, QuantilePoint next)
    {
        points.RemoveAll(point => point.Value >= next.Value);
        points.Add(next);
        return points;
    }

    /// <summary>Rounds to at least a hundredth of a power of ten near the spread.</summary>
    private static double Round(double value, double spread)
    {
        if (!double.IsNormal(spread))
            return value;

        var digits = 2 - (int)Math.Floor(Math.Log10(spread));
        var scale = Math.Pow(10, Math.Abs(digits));
        var rounded =
            digits >= 0 ? Math.Round(value * scale) / scale : Math.Round(value / scale) * scale;
        return double.IsFinite(rounded) ? rounded : value;
    }
}
