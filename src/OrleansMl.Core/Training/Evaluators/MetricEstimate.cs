using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>A metric's value and its sampling noise.</summary>
/// <param name="Variance">The variance of the value; null for fewer than two units, and for a metric without an estimator of it.</param>
/// <param name="Units">The independent units that define the metric.</param>
public readonly record struct MetricEstimate(double Value, double? Variance, long Units)
{
    /// <summary>Returns the half-width of the 95% confidence interval.</summary>
    public double? Margin() =>
        Variance is { } variance ? new Variance(variance, Units - 1).Margin : null;
}
