using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Training.Objectives;

/// <summary>Scores an objective from its rows' statistics, a batch at a time. Not thread-safe.</summary>
public sealed class ObjectiveMetrics(Objective objective)
{
    private readonly double[] _sums = new double[objective.Width];
    private readonly IRankingMetrics? _ranking = objective.CreateRanking();

    /// <summary>The number of rows.</summary>
    public long Total { get; private set; }

    /// <summary>Adds rows × <see cref="Objective.Width"/> statistics.</summary>
    public void Add(ReadOnlySpan<float> statistics)
    {
        for (var start = 0; start < statistics.Length; start += _sums.Length, Total++)
        {
            var row = statistics.Slice(start, _sums.Length);
            objective.Accumulate(row, _sums);
            _ranking?.Add(row);
        }
    }

    /// <summary>Computes the loss and the task's metrics by name. Rows without any weight have no loss.</summary>
    public IReadOnlyDictionary<string, double> Compute()
    {
        var metrics = objective.ComputeMetrics(_sums);
        _ranking?.AddTo(metrics);
        if (_sums[1] != 0)
            metrics[MetricNames.Loss] = _sums[0] / _sums[1];

        return metrics;
    }
}
