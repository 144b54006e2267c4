using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores one predicted column, a batch at a time. Not thread-safe.</summary>
public abstract class OutputMetrics
{
    private protected OutputMetrics() { }

    /// <summary>The rows that were added.</summary>
    private protected abstract IPredictedRows Rows { get; }

    /// <summary>Computes every metric by its name. A metric that the rows do not define is left out.</summary>
    public abstract IReadOnlyDictionary<string, double> Compute();

    /// <summary>Computes the 95% confidence intervals of the main metrics, by metric name.</summary>
    /// <param name="intervals">Knows how the rows depend on each other, in the order in which they were added.</param>
    /// <param name="reported">The reported metrics, which the intervals surround.</param>
    /// <param name="prefix">The prefix of this output's metrics in <paramref name="reported"/> and in the result.</param>
    public IReadOnlyDictionary<string, ConfidenceInterval> ComputeIntervals(
        MetricIntervals intervals,
        IReadOnlyDictionary<string, double> reported,
        string prefix = ""
    )
    {
        ArgumentNullException.ThrowIfNull(intervals);
        return intervals
            .Of(Rows, name => reported.TryGetValue(prefix + name, out var value) ? value : null)
            .ToDictionary(interval => prefix + interval.Key, interval => interval.Value);
    }
}
