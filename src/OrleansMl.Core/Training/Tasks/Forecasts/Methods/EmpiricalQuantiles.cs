namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>
/// Estimates the distribution of a series with zeros by weighting its own values. An interval around the mean would miss the zeros.
/// The weightings differ in how fast they forget, and in whether they read only the same phase of a season. Each counts by how well
/// it has predicted the series so far. Not thread-safe.
/// </summary>
internal sealed class EmpiricalQuantiles
{
    private const int MaxValues = 2_000;
    private const int MinCycles = 3;

    /// <summary>The prior log odds against forgetting, and against a season. Without clear evidence, unequal weights only add noise.</summary>
    private const double Penalty = 8;

    private const double RoundingError = 1e-9;

    /// <summary>The fractions of its weight that a value loses with each later one.</summary>
    private static readonly double[] Rates = [0, 0.01, 0.03, 0.1];

    private readonly double[] _values;
    private readonly int _origin;
    private readonly double _tail;
    private readonly int[] _ascending;
    private readonly double _size;
    private readonly int[] _periods;
    private readonly double[][] _weightsByPeriod;
    private readonly Dictionary<(int, int), EmpiricalInterval?> _byPhase = [];

    private EmpiricalQuantiles(ForecastPlan plan, double[] values, int origin, double size)
    {
        _values = values;
        _origin = origin;
        _size = size;
        _tail = (1 - plan.Interval) / 2;
        _ascending =
        [
            .. Enumerable
                .Range(0, values.Length)
                .Where(i => !double.IsNaN(values[i]))
                .OrderBy(i => values[i]),
        ];
        _periods =
        [
            1,
            .. plan.Seasons.Where(season => season > 1 && MinCycles * season <= values.Length),
        ];

        var scores = Array.ConvertAll(_periods, period =>
            Array.ConvertAll(Rates, rate => Score(period, rate))
        );
        var best = scores.Max(each => each.Max());
        _weightsByPeriod = Array.ConvertAll(_periods, _ => new double[values.Length]);
        foreach (var (i, period) in _periods.Index())
        foreach (var (j, rate) in Rates.Index())
            AddWeights(_weightsByPeriod[i], period, rate, Math.Exp(scores[i][j] - best));
    }

    /// <summary>Weights a history; null if it has no zero, or too few values.</summary>
    /// <param name="history">The values up to the origin.</param>
    /// <param name="adjusted">The same values without their effects.</param>
    public static EmpiricalQuantiles? Fit(
        ForecastPlan plan,
        ReadOnlySpan<double> history,
        ReadOnlySpan<double> adjusted
    )
    {
        var end = SeriesMath.LastObserved(history) + 1;
        var start = Math.Max(0, end - MaxValues);
        if (!history[start..end].Contains(0.0))
            return null;

        var values = history[start..end].ToArray();
        var size = SeriesMath.MeanSize(values);

        // A zero that an effect explains, as on a closed day, says nothing about the other steps.
        for (var i = 0; i < values.Length; i++)
        {
            if (values[i] == 0 && Math.Abs(adjusted[start + i]) > size / 2)
                values[i] = double.NaN;
        }
        return values.Count(value => !double.IsNaN(value)) < StrayRows.MinValues
            ? null
            : new(plan, values, history.Length - 1 - start, size);
    }

    /// <summary>Returns the interval some steps after the origin; null if a 0 is so unlikely that the interval may leave it out.</summary>
    public EmpiricalInterval? At(int step)
    {
        var position = _origin + step;
        var phase = (position % _periods[^1], position % _periods[_periods.Length / 2]);
        if (!_byPhase.TryGetValue(phase, out var interval))
            _byPhase[phase] = interval = Find(position);
        return interval;
    }

    private EmpiricalInterval? Find(int position)
    {
        var weights = new double[_values.Length];
        foreach (var (period, ofPeriod) in _periods.Zip(_weightsByPeriod))
        {
            for (var i = position % period; i < weights.Length; i += period)
                weights[i] += ofPeriod[i];
        }

        var total = weights.Sum();
        var zeros = _ascending.Where(i => _values[i] == 0).Sum(i => weights[i]);
        return Reaches(zeros, _tail)
            ? new EmpiricalInterval(Quantile(_tail), Quantile(1 - _tail), _size / 2)
            : null;

        bool Reaches(double weight, double fraction) => weight > (fraction - RoundingError) * total;

        double Quantile(double fraction)
        {
            var sum = 0.0;
            return _values[Array.Find(_ascending, i => Reaches(sum += weights[i], fraction))];
        }
    }

    /// <summary>Returns a weighting's log posterior, up to a constant, from its predictions of any sale and of a large one.</summary>
    private double Score(int period, double rate) =>
        LogLikelihood(period, rate, 0)
        + LogLikelihood(period, rate, _size)
        - (rate > 0 ? Penalty : 0)
        - (period > 1 ? Penalty : 0);

    /// <summary>Predicts from the earlier values whether each value exceeds a threshold.</summary>
    private double LogLikelihood(int period, double rate, double threshold)
    {
        var prior = (_values.Count(value => value > threshold) + 0.5) / (_ascending.Length + 1);
        var hits = new double[period];
        var counts = new double[period];
        var sum = 0.0;
        for (var i = 0; i < _values.Length; i++)
        {
            if (double.IsNaN(_values[i]))
                continue;

            var phase = i % period;
            var probability = (hits[phase] + prior) / (counts[phase] + 1);
            var isHit = _values[i] > threshold;
            sum += Math.Log(isHit ? probability : 1 - probability);
            hits[phase] = ((1 - rate) * hits[phase]) + (isHit ? 1 : 0);
            counts[phase] = ((1 - rate) * counts[phase]) + 1;
        }
        return sum;
    }

    /// <summary>Divides a total weight among the values of each phase.</summary>
    private void AddWeights(double[] weights, int period, double rate, double total)
    {
        foreach (var phase in _ascending.OrderDescending().GroupBy(i => i % period))
        {
            var count = phase.Count();
            var weight = total * (rate > 0 ? rate / (1 - Math.Pow(1 - rate, count)) : 1.0 / count);
            foreach (var i in phase)
            {
                weights[i] += weight;
                weight *= 1 - rate;
            }
        }
    }
}
