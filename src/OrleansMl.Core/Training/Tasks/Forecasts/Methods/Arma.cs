namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>
/// An ARMA(2, 1) model with a seasonal moving average, for values with the mean 0. The moving averages are inverted by the innovations
/// algorithm, which stays accurate when a series has few cycles.
/// </summary>
internal sealed class Arma
{
    private const double MaxRoot = 0.98;

    /// <summary>Shrinks the autoregression, which could otherwise cancel the moving average at any value.</summary>
    private const double Penalty = 4;

    private readonly double[] _values;
    private readonly double[] _innovations;
    private readonly int _period;

    /// <param name="period">The lag of the seasonal moving average; 0 for none.</param>
    public Arma(double[] values, int period, int steps)
    {
        _values = values;
        _period = period;
        _innovations = new double[values.Length + steps];
        Forecasts = new double[steps];

        var best = CompassSearch.Minimize(
            parameters => Filter(parameters, values.Length),
            (-MaxRoot, 0.2, MaxRoot),
            (-MaxRoot, 0, MaxRoot),
            (-MaxRoot, 0.3, MaxRoot),
            period > 0 ? (0, 0.7, MaxRoot) : default
        );
        Loss = Filter(best, values.Length + steps);
    }

    public double[] Forecasts { get; }

    /// <summary>The penalized negative log-likelihood, up to a constant.</summary>
    public double Loss { get; }

    /// <summary>Returns the loss, and forecasts the positions from the last value to <paramref name="end"/>.</summary>
    /// <param name="parameters">Two partial autocorrelations, which keep the model stationary, and the two moving averages.</param>
    private double Filter(double[] parameters, int end)
    {
        var first = parameters[0] * (1 - parameters[1]);
        var second = parameters[1];
        var average = parameters[2];
        var seasonal = parameters[3];

        var variance = 1 + (average * average);
        var cycleVariance = 1 + (seasonal * seasonal);
        var cycleLog = Math.Log(cycleVariance);
        var cycleWeight = 0.0;
        var determinant = 1.0;
        var logs = 0.0;
        var carried = 0.0;
        var squares = 0.0;
        var nextCycle = _period > 0 ? _period : end;
        for (var i = 0; i < end; i++)
        {
            if (i == nextCycle)
            {
                nextCycle += _period;
                cycleWeight = seasonal / cycleVariance;
                cycleVariance = 1 + (seasonal * (seasonal - cycleWeight));
                cycleLog = Math.Log(cycleVariance);
            }

            var ofSeason = cycleWeight > 0 ? -cycleWeight * _innovations[i - _period] : 0;
            var expected =
                (i > 0 ? first * _innovations[i - 1] : 0)
                + (i > 1 ? second * _innovations[i - 2] : 0)
                - carried;
            if (i >= _values.Length)
            {
                Forecasts[i - _values.Length] = ofSeason + expected;
                _innovations[i] = expected;
                carried = 0;
                continue;
            }

            _innovations[i] = _values[i] - ofSeason;
            var error = _innovations[i] - expected;
            squares += error * error / (variance * cycleVariance);
            determinant *= variance;
            logs += cycleLog;

            var weight = average / variance;
            carried = weight * error;
            variance = 1 + (average * (average - weight));
        }

        var penalty = Penalty * ((parameters[0] * parameters[0]) + (second * second));
        return penalty
            + (((_values.Length * Math.Log(squares)) + logs + Math.Log(determinant)) / 2);
    }
}
