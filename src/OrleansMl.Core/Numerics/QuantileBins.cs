using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Numerics;

/// <summary>Cuts a reference distribution into bins. An edge is the upper end of its bin.</summary>
/// <remarks>
/// These are equal-frequency bins: each holds about the same fraction of the reference, so a distance between histograms is as sensitive in the
/// tails as in the middle, and no bin's expected count is near 0. The outer bins are open-ended. Quantiles that coincide are merged, so a
/// column with few values has fewer bins.
/// </remarks>
internal static class QuantileBins
{
    // Below these, a value may be frequent only by chance, or because the stored distribution omits its neighbors.
    private const double MinTiedFraction = 0.05;
    private const int MinTiedRows = 10;

    /// <summary>Returns edges at the quantiles. They are values of the reference, whose ranks are exact.</summary>
    public static double[] Edges(IReadOnlyList<QuantilePoint> points, int bins)
    {
        // For a constant, what matters is whether live values are below, at or above it.
        if (points[0].Value == points[^1].Value)
            return [Math.BitDecrement(points[0].Value), points[0].Value];

        var edges = new List<double>(bins);
        for (var i = 1; i < bins; i++)
        {
            var value = QuantilePoints.ValueAt(points, (double)i / bins);
            if ((edges.Count == 0 || value > edges[^1]) && value < points[^1].Value)
                edges.Add(value);
        }
        if (edges.Count == 0)
            edges.Add(points[^2].Value);
        return [.. edges];
    }

    /// <summary>
    /// Adds edges that give each tied value, such as a cap or a frequent zero, a bin of its own. Quantiles coincide at such a value, so
    /// its rows could otherwise move anywhere within one wide or open-ended bin unnoticed.
    /// </summary>
    /// <param name="edges">The result of <see cref="Edges"/>.</param>
    /// <param name="points">The reference distribution.</param>
    /// <param name="bins">The requested number of bins. A value is tied if it has at least one bin's share of the rows.</param>
    /// <param name="datatype">The datatype of the live values, whose rounding must not move a tied value out of its bin.</param>
    public static double[] IsolateTies(
        double[] edges,
        IReadOnlyList<QuantilePoint> points,
        int bins,
        string datatype
    )
    {
        if (points[0].Value == points[^1].Value)
            return edges;

        var tiedRows = Math.Max(
            MinTiedRows,
            points[^1].Rank * Math.Max(1.0 / bins, MinTiedFraction)
        );
        var all = new SortedSet<double>(edges);
        for (var i = 0; i < points.Count; i++)
        {
            if (points[i].Rank - (i == 0 ? 0 : points[i - 1].Rank) < tiedRows)
                continue;

            var value = points[i].Value;
            var neighbor = points[i == 0 ? 1 : i - 1].Value;
            var gap = Math.Abs(value - neighbor);
            var margin = Math.Max(gap / 1_000, Math.Abs(value) * RelativeRounding(datatype));

            // No value is expected between consecutive integers, so a bin there would only stay empty.
            var isAdjacent = i > 0 && (margin >= gap || (gap == 1 && double.IsInteger(value)));
            all.Add(isAdjacent ? neighbor : value - margin);
            all.Add(i == points.Count - 1 ? value + margin : value);
        }
        return [.. all];
    }

    /// <summary>Counts the reference's rows in each bin.</summary>
    public static long[] Count(IReadOnlyList<QuantilePoint> points, double[] edges)
    {
        var expected = new long[edges.Length + 1];
        var before = 0L;
        var at = 0;
        for (var bin = 0; bin < edges.Length; bin++)
        {
            var rank = before;
            while (at < points.Count && points[at].Value <= edges[bin])
                rank = points[at++].Rank;
            expected[bin] = rank - before;
            before = rank;
        }
        expected[^1] = points[^1].Rank - before;
        return expected;
    }

    private static double RelativeRounding(string datatype) =>
        datatype switch
        {
            "BF16" => 1e-2,
            "FP16" => 1e-3,
            "FP32" => 1e-6,
            _ => 1e-12,
        };
}
