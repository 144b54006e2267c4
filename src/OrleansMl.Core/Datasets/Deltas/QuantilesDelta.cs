using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Deltas;

/// <summary>A column's quantiles, relative to earlier ones. A small append keeps most points, and adds few rows between them.</summary>
/// <param name="Values">The points' values.</param>
/// <param name="Growth">For each point, how many more rows lie between it and its predecessor than before.</param>
internal sealed record QuantilesDelta(ListDelta<double> Values, long[] Growth)
{
    public static QuantilesDelta Between(
        IReadOnlyList<QuantilePoint> before,
        IReadOnlyList<QuantilePoint> after
    ) =>
        new(
            ListDelta<double>.Between(ValuesOf(before), ValuesOf(after)),
            [.. after.Select((_, i) => RowsAt(after, i) - RowsAt(before, i))]
        );

    public QuantilePoint[] Apply(IReadOnlyList<QuantilePoint> before)
    {
        var values = Values.Apply(ValuesOf(before));
        var points = new QuantilePoint[values.Length];
        var rank = 0L;
        for (var i = 0; i < points.Length; i++)
        {
            rank += RowsAt(before, i) + Growth[i];
            points[i] = new QuantilePoint { Value = values[i], Rank = rank };
        }
        return points;
    }

    private static double[] ValuesOf(IReadOnlyList<QuantilePoint> points) =>
        [.. points.Select(point => point.Value)];

    private static long RowsAt(IReadOnlyList<QuantilePoint> points, int index)
    {
        if (index >= points.Count)
            return 0;

        return points[index].Rank - (index == 0 ? 0 : points[index - 1].Rank);
    }
}
