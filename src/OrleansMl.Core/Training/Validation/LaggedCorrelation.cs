namespace OrleansMl.Core.Training.Validation;

/// <summary>
/// Measures how well earlier rows predict a row's target. For independent rows the correlation is about normal with a
/// standard deviation of 1/√n, which gives the significance test.
/// </summary>
internal static class LaggedCorrelation
{
    /// <summary>A one-sided p-value of 3e-6, so that dozens of tests per table still raise no false alarm.</summary>
    private const double MinZScore = 4.5;

    /// <summary>Returns the correlation of each value with the mean of those before it; 0 if it is not significant.</summary>
    /// <param name="series">Independent sequences of rows, each in order.</param>
    /// <param name="values">Each row's centered target.</param>
    /// <param name="times">Each row's time; rows with equal times do not predict each other. Null if no rows tie.</param>
    /// <param name="window">The maximum number of earlier rows that are averaged.</param>
    /// <param name="centersSeries">Whether each sequence's own mean is subtracted first.</param>
    public static double Of(
        IEnumerable<int[]> series,
        double[] values,
        double[]? times,
        int window,
        bool centersSeries = false
    )
    {
        var product = 0.0;
        var own = 0.0;
        var earlier = 0.0;
        var pairs = 0;
        var variance = 0.0;
        foreach (var rows in series)
        {
            var mean = centersSeries ? rows.Average(row => values[row]) : 0;
            var sums = new double[rows.Length + 1];
            var end = 0;
            for (var i = 0; i < rows.Length; i++)
            {
                var value = values[rows[i]] - mean;
                sums[i + 1] = sums[i] + value;
                if (i > 0 && (times is null || times[rows[i]] != times[rows[i - 1]]))
                    end = i;
                if (end == 0)
                    continue;

                var start = Math.Max(0, end - window);
                var prediction = (sums[end] - sums[start]) / (end - start);
                product += value * prediction;
                variance += value * value * prediction * prediction;
                own += value * value;
                earlier += prediction * prediction;
                pairs++;
            }
        }
        if (product <= 0)
            return 0;

        // With a rare class, one chance pair of positive rows dominates the sum; the empirical variance accounts for that.
        var zScore = product / Math.Sqrt(Math.Max(variance, own * earlier / pairs));
        return zScore >= MinZScore ? product / Math.Sqrt(own * earlier) : 0;
    }
}
