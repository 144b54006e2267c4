namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>The effects of the known columns over all series, under one link. A series' own estimates are shrunk toward them.</summary>
/// <param name="Means">Each term's coefficient.</param>
/// <param name="Variances">How much each coefficient differs between series.</param>
/// <param name="Quantiles">Evenly spaced quantiles of the rows' effects, from the smallest to the largest.</param>
/// <param name="Noise">The typical variance of the errors.</param>
public sealed record EffectPrior(
    double[] Means,
    double[] Variances,
    double[] Quantiles,
    double Noise
)
{
    private const int Intervals = 50;

    /// <summary>Series are assumed to differ by at least this fraction of a coefficient.</summary>
    private const double MinDifference = 0.2;

    internal static EffectPrior Fit(ForecastPlan plan, IReadOnlyList<SeriesRegression> series)
    {
        var vague = SeriesRegression.VagueVariances(plan);
        if (series.Count == 0)
            return new(new double[vague.Length], vague, [0], Noise: 1);

        // A series without noise must not decide for all.
        var noise = Filters.Median(series.Select(each => each.Variance));
        var pooled = new NormalEquations(vague.Length);
        foreach (var each in series)
            pooled.Add(each.Equations, WeightOf(each));

        var means = pooled.Solve(new double[vague.Length], vague);
        double[] effects =
        [
            .. series.SelectMany(each =>
                Enumerable.Range(0, each.Length).Select(i => each.EffectAt(i, means))
            ),
        ];
        Array.Sort(effects);
        return new(
            means,
            [.. Enumerable.Range(0, means.Length).Select(VarianceOf)],
            [
                .. Enumerable
                    .Range(0, Intervals + 1)
                    .Select(i => effects[(effects.Length - 1L) * i / Intervals]),
            ],
            noise
        );

        double WeightOf(SeriesRegression each) => Math.Min(1, each.Variance / noise);

        // The method of moments: by how much do the series disagree more than their noise explains?
        double VarianceOf(int term)
        {
            var excess = series
                .Where(each => each.Equations.Gram[term][term] * vague[term] > 1)
                .Sum(each =>
                {
                    var products = each.Equations.Gram[term];
                    var score = each.Equations.Moments[term] - NormalEquations.Dot(products, means);
                    return WeightOf(each) * ((score * score / products[term]) - 1);
                });
            return (Math.Max(1, excess) / (pooled.Gram[term][term] + (1 / vague[term])))
                + Math.Pow(MinDifference * means[term], 2);
        }
    }

    /// <summary>Returns the expected effect of a row without known values, given its distance from the median of its neighbors.</summary>
    internal double Infer(double distance)
    {
        var observed = Quantiles[Quantiles.Length / 2] + distance;
        var losses = Array.ConvertAll(Quantiles, effect =>
            Math.Pow(observed - effect, 2) / (2 * Noise)
        );
        var least = losses.Min();
        var weights = Array.ConvertAll(losses, loss => Math.Exp(least - loss));
        return NormalEquations.Dot(weights, Quantiles) / weights.Sum();
    }
}
