namespace OrleansMl.Core.Training.Metrics;

/// <summary>The kind of number that a metric is, which decides how its sampling noise and its interval are bounded.</summary>
public enum MetricScale
{
    /// <summary>A fraction of at most 1, whose variance is about that of a proportion.</summary>
    Fraction,

    /// <summary>The size of an error, whose noise grows with it.</summary>
    Magnitude,

    /// <summary>A difference, which can have either sign.</summary>
    Difference,
}
