namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>A metric of some rows, with the first-order effect of each row on it.</summary>
/// <param name="Name">The metric's name, without an output prefix.</param>
/// <param name="Value">The metric's value on these rows.</param>
/// <param name="Influence">The derivative of the value with respect to each row's weight. These sum to 0, and their squares to the variance.</param>
/// <param name="Cases">For a metric from 0 to 1, the number of rows that it is a fraction of. Null for an error, and for R².</param>
internal sealed record LinearizedMetric(
    string Name,
    double Value,
    double[] Influence,
    double? Cases = null
)
{
    /// <summary>Linearizes the mean of one loss per row. The array is overwritten.</summary>
    public static LinearizedMetric Mean(string name, double[] losses)
    {
        var mean = losses.Average();
        for (var i = 0; i < losses.Length; i++)
            losses[i] = (losses[i] - mean) / losses.Length;
        return new LinearizedMetric(name, mean, losses);
    }

    /// <summary>Linearizes a ratio of two sums over rows. Returns null when the denominator is 0.</summary>
    public static LinearizedMetric? Ratio(
        string name,
        int[] rows,
        Func<int, double> numerator,
        Func<int, double> denominator
    )
    {
        var total = rows.Sum(denominator);
        if (total <= 0)
            return null;

        var ratio = rows.Sum(numerator) / total;
        var influence = Array.ConvertAll(rows, row =>
            (numerator(row) - (ratio * denominator(row))) / total
        );
        return new LinearizedMetric(name, ratio, influence, total);
    }
}
