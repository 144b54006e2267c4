namespace OrleansMl.Core.Training.Tasks.Forecasts;

/// <summary>How the methods' forecasts become one forecast with an interval.</summary>
/// <param name="Weights">The weight of each method; they sum to 1.</param>
/// <param name="Floor">The lowest forecast: 0 if no training value is negative, and otherwise negative infinity.</param>
public sealed record Combination(double[] Weights, double Floor)
{
    /// <summary>For each step, the lower end's distance from the forecast, in units of the spread; at most 0.</summary>
    public double[] Lower { get; init; } = [];

    /// <summary>The same for the upper end; at least 0.</summary>
    public double[] Upper { get; init; } = [];

    /// <summary>Returns the forecast at one position of each method's forecasts.</summary>
    internal double Combine(double[][] forecasts, int point)
    {
        var sum = 0.0;
        for (var method = 0; method < Weights.Length; method++)
            sum += Weights[method] > 0 ? Weights[method] * forecasts[method][point] : 0;
        return Math.Max(Floor, sum);
    }

    /// <summary>Returns the interval around a forecast.</summary>
    internal (double Lower, double Upper) IntervalOf(double forecast, double spread, int step) =>
        (
            Math.Max(Floor, forecast + (spread * Lower[step - 1])),
            forecast + (spread * Upper[step - 1])
        );
}
