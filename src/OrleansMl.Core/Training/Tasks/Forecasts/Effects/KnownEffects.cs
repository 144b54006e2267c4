namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>
/// The effects of the known columns on one series. The graph applies them to a row's values, from a block of the history input: the link,
/// the limits of the effect, each term's coefficient, and each term's center.
/// </summary>
public sealed class KnownEffects
{
    public const int Offset = 0;
    public const int Rate = 1;
    public const int Lowest = 2;
    public const int Highest = 3;
    public const int FirstCoefficient = 4;

    /// <summary>An effect is extrapolated to at most this multiple of the strongest one in the past.</summary>
    private const double MaxExtrapolation = 1.5;

    private const int Neighbors = 13;
    private const int MinCycles = 4;
    private const int MaxNeighborSeason = 24;

    private readonly SeriesRegression _regression;
    private readonly double[] _coefficients;
    private readonly double[] _past;
    private readonly double _lowest;
    private readonly double _highest;

    internal KnownEffects(ForecastPlan plan, EffectPriors priors, TimeSeries series, int length)
    {
        _regression = new(plan, series, length, prefersFactors: priors.Multiplicative is not null);
        var prior = Link.IsMultiplicative ? priors.Multiplicative! : priors.Additive;
        _coefficients = _regression.Equations.Solve(prior.Means, prior.Variances);

        var values = Link.Transform(series.Values.AsSpan(0, length));
        var season =
            plan.Seasons[0] <= MaxNeighborSeason || MinCycles * plan.Seasons[0] <= length
                ? plan.Seasons[0]
                : 1;
        _past = new double[length];
        for (var i = 0; i < length; i++)
        {
            if (!double.IsNaN(values[i]))
                _past[i] = _regression.HasKnown(i)
                    ? _regression.EffectAt(i, _coefficients)
                    : prior.Infer(values[i] - MedianAround(i));
        }
        _lowest = MaxExtrapolation * Math.Min(_past.Min(), prior.Quantiles[0]);
        _highest = MaxExtrapolation * Math.Max(_past.Max(), prior.Quantiles[^1]);

        // The last values matter most, so they get as many neighbors as the others.
        double MedianAround(int position)
        {
            var last =
                position + (season * Math.Min(Neighbors / 2, (length - 1 - position) / season));
            return Filters.Median(
                Enumerable
                    .Range(0, Math.Min(Neighbors, (last / season) + 1))
                    .Select(cycle => values[last - (cycle * season)])
            );
        }
    }

    internal Link Link => _regression.Link;

    /// <summary>Evaluates a block as the graph does.</summary>
    /// <param name="features">A row's covariates, as the trees read them.</param>
    public static (double Effect, Adjustment Adjustment) Evaluate(
        ForecastPlan plan,
        ReadOnlySpan<double> block,
        ReadOnlySpan<float> features
    )
    {
        if (plan.Regressors is not { } terms)
            return (0, Adjustment.None);

        var sum = 0.0;
        foreach (var (k, term) in terms.Index())
        {
            if (term.Of(features[plan.Known![term.Column].Feature]) is not double.NaN and var value)
                sum +=
                    block[FirstCoefficient + k]
                    * (value - block[FirstCoefficient + terms.Count + k]);
        }

        var effect = Math.Clamp(sum, block[Lowest], block[Highest]);
        return (
            effect,
            new Link { Offset = block[Offset], Rate = block[Rate] }.ToAdjustment(effect)
        );
    }

    internal static int WidthOf(ForecastPlan plan) =>
        plan.Regressors is { } terms ? FirstCoefficient + (2 * terms.Count) : 0;

    internal double At(int position) =>
        Math.Clamp(_regression.EffectAt(position, _coefficients), _lowest, _highest);

    internal double[] Remove(ReadOnlySpan<double> values) =>
        Link.Remove(values, position => position < _past.Length ? _past[position] : 0);

    internal void Write(Span<double> block)
    {
        block[Offset] = Link.Offset;
        block[Rate] = Link.Rate;
        block[Lowest] = _lowest;
        block[Highest] = _highest;
        for (var k = 0; k < _coefficients.Length; k++)
            block[FirstCoefficient + k] = _coefficients[k] * _regression.Scales[k];
        _regression.Centers.CopyTo(block[(FirstCoefficient + _coefficients.Length)..]);
    }
}
