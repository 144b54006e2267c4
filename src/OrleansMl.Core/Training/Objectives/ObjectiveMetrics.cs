using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Scores an objective from its rows' statistics, a batch at a time. Not thread-safe.</summary>
public sealed class ObjectiveMetrics(Objective objective)
{
    private readonly double[] _sums = new double[objective.Width];

    /// <summary>The number of rows.</summary>
    public long Total { get; private set; }

    /// <summary>Adds rows × <see cref="Objective.Width"/> statistics.</summary>
    public void Add(ReadOnlySpan<float> statistics)
    {
        for (var start = 0; start < statistics.Length; start += _sums.Length, Total++)
            objective.Accumulate(statistics.Slice(start, _sums.Length), _sums);
    }

    /// <summary>Computes the loss and the task's metrics by name. Rows without any weight have no loss.</summary>
    public IReadOnlyDictionary<string, double> Compute()
    {
        var metrics = objective.ComputeMetrics(_sums);
        if (_sums[1] != 0)
            metrics[MetricNames.Loss] = _sums[0] / _sums[1];

        return metrics;
    }
}
