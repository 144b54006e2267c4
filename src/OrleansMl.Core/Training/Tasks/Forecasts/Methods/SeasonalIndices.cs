namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>The seasonal factors or offsets of a classical decomposition, shrunk by the share of their variance that noise explains.</summary>
internal sealed class SeasonalIndices
{
    private readonly double[] _indices;
    private readonly bool _areFactors;

    /// <param name="values">Values without gaps; at least two periods, unless the period is 1.</param>
    /// <param name="period">The steps of a cycle.</param>
    /// <param name="cycles">The most recent cycles to use.</param>
    public SeasonalIndices(double[] values, int period, int cycles)
    {
        _indices = new double[period];
        _areFactors = values.Min() > 0;
        if (period == 1)
            return;

        var sums = new double[values.Length + 1];
        for (var i = 0; i < values.Length; i++)
            sums[i + 1] = sums[i] + values[i];

        var half = period / 2;
        var counts = new int[period];
        var squares = 0.0;
        for (
            var i = (int)Math.Max(half, values.Length - half - ((long)cycles * period));
            i < values.Length - half;
            i++
        )
        {
            // With an even period, the moving average gives its two ends half the weight.
            var window =
                sums[i + half + 1]
                - sums[i - half]
                - (period % 2 == 0 ? (values[i - half] + values[i + half]) / 2 : 0);
            var deviation = _areFactors
                ? (values[i] * period / window) - 1
                : values[i] - (window / period);
            _indices[i % period] += deviation;
            counts[i % period]++;
            squares += deviation * deviation;
        }

        var explained = _indices.Zip(counts, (sum, count) => sum * sum / count).Sum();
        var noise = (squares - explained) / Math.Max(1, counts.Sum() - period);
        var kept = explained > 0 ? Math.Max(0, 1 - (noise * period / explained)) : 0;
        var mean = _indices.Zip(counts, (sum, count) => sum / count).Average();
        for (var phase = 0; phase < period; phase++)
            _indices[phase] =
                kept
                * (
                    _areFactors
                        ? ((1 + (_indices[phase] / counts[phase])) / (1 + mean)) - 1
                        : (_indices[phase] / counts[phase]) - mean
                );
    }

    /// <summary>Returns the values without their season.</summary>
    public double[] Remove(double[] values) =>
        [
            .. values.Select(
                (value, i) =>
                    _areFactors
                        ? value / (1 + _indices[i % _indices.Length])
                        : value - _indices[i % _indices.Length]
            ),
        ];

    /// <summary>Adds the season of a position to a value.</summary>
    public double Apply(double value, int position) =>
        _areFactors
            ? value * (1 + _indices[position % _indices.Length])
            : value + _indices[position % _indices.Length];
}
