namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>The effects of the known columns over all series.</summary>
/// <param name="Multiplicative">Null if amounts fit the series better than factors.</param>
public sealed record EffectPriors(EffectPrior Additive, EffectPrior? Multiplicative)
{
    private const int MaxSeries = 2_000;

    /// <param name="series">Each series, with the number of its values that may be read.</param>
    /// <param name="pulse">Called for each series; may throw to stop.</param>
    internal static EffectPriors Fit(
        ForecastPlan plan,
        IReadOnlyList<(TimeSeries Series, int Length)> series,
        Action pulse
    )
    {
        List<SeriesRegression> amounts = [];
        List<SeriesRegression> factors = [];
        var advantage = 0.0;
        var stride = (series.Count + MaxSeries - 1) / MaxSeries;
        foreach (var (each, length) in series.Where((_, i) => i % stride == 0))
        {
            pulse();
            var additive = new SeriesRegression(plan, each, length, prefersFactors: false);
            if (double.IsNaN(additive.Variance))
                continue;

            amounts.Add(additive);
            var multiplicative = new SeriesRegression(plan, each, length, prefersFactors: true);
            if (!multiplicative.Link.IsMultiplicative)
                continue;

            factors.Add(multiplicative);
            advantage += multiplicative.LogLikelihood - additive.LogLikelihood;
        }
        return new(
            EffectPrior.Fit(plan, amounts),
            advantage > 0 ? EffectPrior.Fit(plan, factors) : null
        );
    }
}
