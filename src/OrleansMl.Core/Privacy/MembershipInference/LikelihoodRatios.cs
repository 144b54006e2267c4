namespace OrleansMl.Core.Privacy.MembershipInference;

/// <summary>
/// Scores membership by comparing a model's behavior on a row with that of shadow models trained with and without the row (the likelihood-ratio
/// attack of Carlini et al., Membership Inference Attacks From First Principles, IEEE S&amp;P 2022).
/// </summary>
public static class LikelihoodRatios
{
    /// <summary>32-bit probabilities cannot be closer to 1.</summary>
    private const double MinProbability = 1e-7;

    /// <summary>A few shadow models give poor variances, so each row's is pooled with this many observations of the mean variance.</summary>
    private const double PriorObservations = 4;

    /// <summary>Returns the statistic of a classifier: the log-odds of the true class, which is roughly normal across models.</summary>
    public static double Confidence(double probability)
    {
        var clipped = Math.Clamp(probability, MinProbability, 1 - MinProbability);
        return Math.Log(clipped / (1 - clipped));
    }

    /// <summary>Returns each row's log-likelihood ratio of "member" to "non-member".</summary>
    /// <param name="observed">The attacked model's statistic for each row.</param>
    /// <param name="shadows">Each shadow model's statistic for each row.</param>
    /// <param name="trained">Whether each shadow model was trained on each row. Every row is in half of at least four models.</param>
    public static double[] Compute(
        double[] observed,
        IReadOnlyList<double[]> shadows,
        IReadOnlyList<bool[]> trained
    )
    {
        ArgumentNullException.ThrowIfNull(observed);
        ArgumentNullException.ThrowIfNull(shadows);
        var rows = observed
            .Select((_, row) => (In: Fit(row, isTrained: true), Out: Fit(row, isTrained: false)))
            .ToArray();
        var degrees = shadows.Count - 2;
        var pooled = rows.Average(row => row.In.Squares + row.Out.Squares) / degrees;

        return
        [
            .. rows.Select(
                (row, i) =>
                {
                    var variance =
                        (row.In.Squares + row.Out.Squares + (PriorObservations * pooled))
                        / (degrees + PriorObservations);
                    return (
                            Math.Pow(observed[i] - row.Out.Mean, 2)
                            - Math.Pow(observed[i] - row.In.Mean, 2)
                        ) / (2 * Math.Max(variance, 1e-30));
                }
            ),
        ];

        (double Mean, double Squares) Fit(int row, bool isTrained)
        {
            double[] values =
            [
                .. shadows
                    .Where((_, model) => trained[model][row] == isTrained)
                    .Select(statistics => statistics[row]),
            ];
            var mean = values.Average();
            return (mean, values.Sum(value => Math.Pow(value - mean, 2)));
        }
    }
}
