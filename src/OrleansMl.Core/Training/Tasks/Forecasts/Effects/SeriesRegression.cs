namespace OrleansMl.Core.Training.Tasks.Forecasts.Effects;

/// <summary>What one series' history says about the known columns, after its season and local level are removed from both sides.</summary>
internal sealed class SeriesRegression
{
    private const int MaxValues = 20_000;
    private const int MinCycles = 4;
    private const int MinReach = 7;
    private const int MaxReach = 48;
    private const double MinVariance = 1e-8;

    /// <summary>Errors are correlated over time, so this many values count as one.</summary>
    private const double ValuesPerObservation = 2;

    /// <summary>The prior standard deviation of a term's effect over its whole range.</summary>
    private const double VagueEffect = 3;

    private readonly ForecastPlan _plan;
    private readonly TimeSeries _series;

    /// <param name="length">The number of the series' first values that may be read.</param>
    public SeriesRegression(ForecastPlan plan, TimeSeries series, int length, bool prefersFactors)
    {
        _plan = plan;
        _series = series;
        Length = length;
        Link = Link.For(series.Values.AsSpan(0, length), prefersFactors);

        var terms = plan.Regressors!;
        var first = Math.Max(0, length - MaxValues);
        var target = Link.Transform(series.Values.AsSpan(first..length));
        for (var i = 0; i < target.Length; i++)
            target[i] = HasKnown(first + i) ? target[i] : double.NaN;

        Centers = new double[terms.Count];
        Scales = new double[terms.Count];
        var columns = new double[terms.Count][];
        foreach (var (k, term) in terms.Index())
        {
            var values = new double[target.Length];
            for (var i = 0; i < values.Length; i++)
                values[i] = term.Of(series.KnownAt(plan, first + i, term.Column));

            var mean = SeriesMath.Mean(values);
            Centers[k] = double.IsNaN(mean) ? term.Mean : mean;
            Scales[k] =
                !term.IsRelative ? 1
                : mean > 0 ? 1 / mean
                : 0;
            for (var i = 0; i < values.Length; i++)
                values[i] = double.IsNaN(target[i])
                    ? double.NaN
                    : Scales[k] * DeviationOf(values[i], k);
            columns[k] = Filter(values);
        }

        Equations = new(terms.Count);
        Count = target.Count(double.IsFinite);
        if (Count > terms.Count + MinReach)
            Fit(columns, Filter(target));
        LogJacobian = -target
            .Where(double.IsFinite)
            .Sum(value => (value * Link.Rate) + Math.Log(Link.Offset * Link.Rate));
    }

    public int Length { get; }

    public Link Link { get; }

    /// <summary>Each term's mean, at which it has no effect.</summary>
    public double[] Centers { get; }

    /// <summary>The factor from each term to the unit that all series share.</summary>
    public double[] Scales { get; }

    public NormalEquations Equations { get; }

    /// <summary>The variance of the errors; NaN if the series is too short for a regression.</summary>
    public double Variance { get; private set; } = double.NaN;

    /// <summary>The log-likelihood of the raw values, up to a constant. It compares links.</summary>
    public double LogLikelihood => LogJacobian - (Count * Math.Log(Variance) / 2);

    private int Count { get; }

    private double LogJacobian { get; }

    /// <summary>Returns prior variances that leave the coefficients to the data.</summary>
    public static double[] VagueVariances(ForecastPlan plan) =>
        [.. plan.Regressors!.Select(term => Math.Pow(VagueEffect / term.Range, 2))];

    public bool HasKnown(int position)
    {
        for (var column = 0; column < _plan.Known!.Count; column++)
        {
            if (!float.IsNaN(_series.KnownAt(_plan, position, column)))
                return true;
        }
        return false;
    }

    /// <summary>Returns the effect of the known columns at a position, which may follow the fitted values.</summary>
    public double EffectAt(int position, double[] coefficients)
    {
        var sum = 0.0;
        for (var k = 0; k < coefficients.Length; k++)
        {
            var term = _plan.Regressors![k];
            sum +=
                coefficients[k]
                * Scales[k]
                * DeviationOf(term.Of(_series.KnownAt(_plan, position, term.Column)), k);
        }
        return sum;
    }

    private double DeviationOf(double value, int term) =>
        double.IsNaN(value) ? 0 : value - Centers[term];

    private double[] Filter(double[] values)
    {
        var period = _plan.Seasons.LastOrDefault(season => MinCycles * season <= values.Length, 1);
        var adjusted = Filters.RemoveSeason(values, period);
        var reach = Math.Clamp(2 * Math.Min(period, _plan.Seasons[0]), MinReach, MaxReach);
        return Filters.Subtract(adjusted, Filters.MovingMean(adjusted, reach));
    }

    private void Fit(double[][] columns, double[] target)
    {
        var sums = new NormalEquations(columns.Length);
        for (var i = 0; i < columns.Length; i++)
        {
            sums.Moments[i] = NormalEquations.Dot(columns[i], target);
            for (var j = 0; j <= i; j++)
            {
                sums.Gram[i][j] = NormalEquations.Dot(columns[i], columns[j]);
                sums.Gram[j][i] = sums.Gram[i][j];
            }
        }

        var own = sums.Solve(new double[columns.Length], VagueVariances(_plan));
        var squares = NormalEquations.Dot(target, target) - NormalEquations.Dot(own, sums.Moments);
        Variance = Math.Max(MinVariance, squares / (Count - columns.Length));
        Equations.Add(sums, 1 / (ValuesPerObservation * Variance));
    }
}
