namespace OrleansMl.Learners.Outliers;

/// <summary>Finds gross errors among a few rows, without an earlier estimate of their scale.</summary>
internal static class RobustRange
{
    private const double MaxSpreads = 50;
    private const double MaxMultipleOfConstant = 1_000;

    /// <summary>How far a value may plausibly be from others that were all equal.</summary>
    public static double ReachOfConstant(double value) =>
        MaxMultipleOfConstant * (1 + Math.Abs(value));

    /// <summary>Marks the rows in which a value is far from its column's median. Up to a quarter of them may be wrong.</summary>
    public static bool[] FindOutliers(IReadOnlyList<double[]> rows)
    {
        var isOutlier = new bool[rows.Count];
        for (var column = 0; rows.Count > 0 && column < rows[0].Length; column++)
        {
            var values = rows.Select(row => row[column]).Where(double.IsFinite).Order().ToArray();
            if (values.Length == 0)
                continue;

            var median = values[values.Length / 2];
            var distances = values.Select(value => Math.Abs(value - median)).Order().ToArray();
            var spread = distances[^(1 + (values.Length / 4))];
            var reach = spread > 0 ? MaxSpreads * spread : ReachOfConstant(median);
            for (var row = 0; row < rows.Count; row++)
                isOutlier[row] |= Math.Abs(rows[row][column] - median) > reach;
        }
        return isOutlier;
    }
}
