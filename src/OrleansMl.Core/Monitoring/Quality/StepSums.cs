using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Monitoring.Quality;

/// <summary>A version's outcomes for the predictions of one step of a canary.</summary>
public sealed record StepSums(int Step, int Version, MetricSums Sums)
{
    /// <summary>The ratio that holds reported values.</summary>
    private const string Value = "value";

    /// <summary>Precedes the ratios whose units are whole requests. Their rows often depend on each other.</summary>
    internal const string ByRequest = "request/";

    public SampleSummary SummarizeValues() =>
        new(Sums[Value].Count, Sums[Value].Numerator, Sums[Value].NumeratorDeviations);

    /// <summary>Returns the statistics of reported values.</summary>
    public static MetricSums OfValues(IEnumerable<double> values)
    {
        var sums = new MetricSums();
        foreach (var value in values)
        {
            sums.Rows++;
            sums.Add(Value, value);
        }
        return sums;
    }
}
