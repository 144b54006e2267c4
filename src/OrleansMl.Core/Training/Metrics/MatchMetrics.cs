namespace OrleansMl.Core.Training.Metrics;

/// <summary>Scores a representation, a batch at a time. Not thread-safe.</summary>
public sealed class MatchMetrics
{
    private double _matched;

    public long Total { get; private set; }

    /// <param name="matched">The number of rows matched correctly; each of a row's two augmented views counts as half.</param>
    public void Add(double matched, long rows)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(rows);
        _matched += matched;
        Total += rows;
    }

    /// <summary>Computes the representation metrics by name.</summary>
    public IReadOnlyDictionary<string, double> Compute() =>
        Total == 0
            ? new Dictionary<string, double>()
            : new Dictionary<string, double> { [MetricNames.Matched] = _matched / Total };
}
