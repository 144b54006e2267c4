using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Comparisons;

/// <summary>The differences between two models' losses on the same rows, and their sampling noise. Not thread-safe.</summary>
internal sealed class PairedLossDifferences
{
    private readonly List<double> _gains = [];
    private readonly RowGroupsAndTimes _keys = new();
    private SampleSummary _summary;

    /// <summary>The mean gain; null without rows.</summary>
    public double? Mean => _summary.Count == 0 ? null : _summary.Mean;

    /// <param name="gain">The other model's loss minus this one's.</param>
    /// <param name="key">The row's group and time; null when the dataset has neither column.</param>
    public void Add(double gain, RowKey? key)
    {
        _summary = _summary.Add(gain);
        if (key is not { } known)
            return;

        _gains.Add(gain);
        _keys.Add(known.Group, known.Time);
    }

    /// <summary>
    /// Returns the half-width of the mean gain's 95% confidence interval and its p-value; null for fewer than two rows. Each is the largest
    /// of those that take rows, whole groups and consecutive periods as the independent units.
    /// </summary>
    public (double? Noise, double? PValue) Test()
    {
        if (_summary.Count < 2)
            return (null, null);

        // Use the variance of the paired differences, not of the losses, so rows that are hard for both models add no noise.
        var count = _summary.Count;
        var mean = _summary.Mean;
        List<Variance?> variances = [new Variance(_summary.Variance / count, count - 1)];

        var dependence = _keys.ToDependence();
        double[] influence = [.. _gains.Select(gain => (gain - mean) / count)];
        if (dependence.Groups is not null)
            variances.Add(
                Variance.OfClusters(
                    dependence.SumByGroup(influence, [.. Enumerable.Range(0, influence.Length)])
                )
            );
        if (dependence.Times is { } times)
            variances.Add(
                Variance.OfClusters(
                    TimeBlocks.Of(times).ConvertAll(rows => rows.Sum(row => influence[row]))
                )
            );
        return (
            variances.Max(variance => variance?.Margin),
            variances.Max(variance => variance?.PValueOf(mean))
        );
    }
}
