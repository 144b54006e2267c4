using System.Runtime.InteropServices;

namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>Fits exponential smoothing and the Theta method to one series' history.</summary>
internal sealed class Smoothing
{
    /// <summary>Exponential smoothing follows a changing season by using only these last cycles.</summary>
    private const int RecentCycles = 6;

    private const double Damping = 0.95;
    private const int MinValuesForTrend = 12;

    private static readonly double[] LevelRates =
    [
        0.02,
        0.05,
        0.1,
        0.15,
        0.2,
        0.3,
        0.4,
        0.55,
        0.7,
        0.85,
        1,
    ];
    private static readonly double[] TrendRates = [0.03, 0.15];

    private readonly int _length;
    private readonly SeasonalIndices _recent;
    private readonly SeasonalIndices _all;
    private readonly State _smoothed;
    private readonly State _theta;

    /// <param name="values">Values without gaps; at least two periods, unless the period is 1.</param>
    public Smoothing(double[] values, int period)
    {
        _length = values.Length;
        _recent = new SeasonalIndices(values, period, RecentCycles);
        _all = new SeasonalIndices(values, period, int.MaxValue);

        var adjusted = _recent.Remove(values);
        _smoothed = FitLevel(adjusted);
        if (_length >= MinValuesForTrend)
        {
            // Akaike's criterion for the trend's two parameters.
            var trended = LevelRates
                .SelectMany(rate => TrendRates.Select(trend => Filter(adjusted, rate, trend)))
                .MinBy(state => state.Squares);
            if (_length * Math.Log(trended.Squares / _smoothed.Squares) < -4)
                _smoothed = trended;
        }

        adjusted = _all.Remove(values);
        _theta = FitLevel(adjusted) with { Trend = Slope(adjusted) / 2 };
    }

    /// <summary>Forecasts the value some steps after the origin by exponential smoothing.</summary>
    public double Smoothed(int step)
    {
        var trend = _smoothed.Trend * Damping * (1 - Math.Pow(Damping, step)) / (1 - Damping);
        return _recent.Apply(_smoothed.Level + trend, _length - 1 + step);
    }

    /// <summary>Forecasts by the Theta method, which is simple exponential smoothing with a drift (Hyndman and Billah 2003).</summary>
    public double Theta(int step)
    {
        var lag = (1 - Math.Pow(1 - _theta.Rate, _length)) / _theta.Rate;
        return _all.Apply(_theta.Level + (_theta.Trend * (step - 1 + lag)), _length - 1 + step);
    }

    private static State FitLevel(double[] values) =>
        LevelRates.Select(rate => Filter(values, rate, trendRate: 0)).MinBy(state => state.Squares);

    private static State Filter(double[] values, double rate, double trendRate)
    {
        // A slow filter remembers its start for long, so that is a mean of as many values.
        var level = SeriesMath.Mean(
            values.AsSpan(0, Math.Min(values.Length, (int)Math.Ceiling(1 / rate)))
        );
        var trend = 0.0;
        var squares = 0.0;
        foreach (var value in values)
        {
            trend *= Damping;
            var error = value - level - trend;
            level += trend + (rate * error);
            trend += rate * trendRate * error;
            squares += error * error;
        }
        return new State(rate, level, trend, squares);
    }

    /// <summary>Returns the slope of the least-squares line.</summary>
    public static double Slope(double[] values)
    {
        var middle = (values.Length - 1) / 2.0;
        var length = (double)values.Length;
        return length < 4
            ? 0
            : values.Select((value, i) => (value - values[0]) * (i - middle)).Sum()
                / (length * ((length * length) - 1) / 12);
    }

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct State(double Rate, double Level, double Trend, double Squares);
}
