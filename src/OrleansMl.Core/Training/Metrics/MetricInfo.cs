namespace OrleansMl.Core.Training.Metrics;

/// <summary>Defines a metric.</summary>
/// <param name="Name">The name in evaluations and promotion rules. A suffix such as <c>_at_10</c> is a cutoff.</param>
/// <param name="Words">The name for the middle of a sentence, without the cutoff.</param>
/// <param name="Min">The lowest possible value.</param>
/// <param name="Max">The highest possible value.</param>
public sealed record MetricInfo(string Name, string Words, double Min = 0, double Max = 1)
{
    public MetricScale Scale { get; init; }

    public MetricTarget Target { get; init; }

    /// <summary>Whether a model that predicts several future steps also reports the metric for each, as in <c>mae_at_3</c>.</summary>
    public bool HasSteps { get; init; }

    /// <summary>Whether a better model has a lower value.</summary>
    public bool IsLowerBetter => Target is MetricTarget.Minimum;

    /// <summary>Defines a metric that has no upper limit, and whose lower values are better.</summary>
    public static MetricInfo Error(string name, string words, double min = 0) =>
        new(name, words, min, double.PositiveInfinity)
        {
            Scale = MetricScale.Magnitude,
            Target = MetricTarget.Minimum,
        };

    /// <summary>Returns this metric's value, or 1 minus it if higher is better; NaN if the scores lack it.</summary>
    internal double LossIn(IReadOnlyDictionary<string, double>? scores)
    {
        var value = scores?.GetValueOrDefault(Name, double.NaN) ?? double.NaN;
        return IsLowerBetter ? value : 1 - value;
    }
}
