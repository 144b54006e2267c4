namespace OrleansMl.Core.Training.Metrics;

/// <summary>Where the best value of a metric lies.</summary>
public enum MetricTarget
{
    /// <summary>Higher is better.</summary>
    Maximum,

    /// <summary>Lower is better.</summary>
    Minimum,

    /// <summary>The metric should match a value in between, as an interval's coverage should match its level.</summary>
    Nominal,
}
