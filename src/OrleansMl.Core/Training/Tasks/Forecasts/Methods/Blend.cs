namespace OrleansMl.Core.Training.Tasks.Forecasts.Methods;

/// <summary>The weights and the interval for one kind of series.</summary>
/// <param name="Weights">The weight of each method; they sum to 1.</param>
public sealed record Blend(double[] Weights)
{
    /// <summary>For each step, the lower end's distance from the forecast, in units of the spread; at most 0.</summary>
    public double[] Lower { get; init; } = [];

    /// <summary>The same for the upper end; at least 0.</summary>
    public double[] Upper { get; init; } = [];

    /// <summary>Returns the weighted sum at one position of each method's forecasts.</summary>
    internal double Combine(double[][] forecasts, int point)
    {
        var sum = 0.0;
        for (var method = 0; method < Weights.Length; method++)
            sum += Weights[method] > 0 ? Weights[method] * forecasts[method][point] : 0;
        return sum;
    }
}
