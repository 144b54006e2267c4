using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics.Intervals;

namespace OrleansMl.Core.Comparisons;

/// <summary>The differences between two models' losses on the same rows, and their sampling noise. Not thread-safe.</summary>
/// <remarks>
/// This is a paired t-test of a weighted mean. Rows of one customer or one day are correlated, which makes the usual standard error too small.
/// The cluster-robust variance sums each row's influence on the mean within its group or period, and treats only those sums as independent. It
/// is noisy when the clusters are few, so the most cautious of the estimates counts.
/// </remarks>
internal sealed class PairedLossDifferences
{
    private readonly List<(double Gain, double Weight)> _gains = [];
    private readonly RowGroupsAndTimes _keys = new();
    private RatioSums _sums;
    private double _squaredWeights;

    /// <summary>The weighted mean gain; null without rows.</summary>
    public double? Mean => _sums.Estimate()?.Value;

    /// <param name="gain">The other model's loss minus this one's.</param>
    /// <param name="key">The row's group and time; null when the dataset has neither column.</param>
    public void Add(double gain, RowKey? key, double weight = 1)
    {
        _sums = _sums.Merge(new(1, weight * gain, weight));
        _squaredWeights += weight * weight;
        if (key is not { } known)
            return;

        _gains.Add((gain, weight));
        _keys.Add(known.Group, known.Time);
    }

    /// <summary>
    /// Returns the half-width of the mean gain's 95% confidence interval and its p-value; null for fewer than two rows. Each is the largest
    /// of those that take rows, whole groups and consecutive periods as the independent units.
    /// </summary>
    public (double? Noise, double? PValue) Test()
    {
        if (_sums.Estimate() is not { Value: var mean, Variance: { } ofRows })
            return (null, null);

        // Use the variance of the paired differences, not of the losses, so rows that are hard for both models add no noise.
        // A few heavy rows leave few degrees of freedom, so those follow Kish's effective sample size.
        var total = _sums.Denominator;
        var degrees = Math.Max(1, (total * total / _squaredWeights) - 1);
        List<Variance?> variances = [new Variance(ofRows, degrees)];

        var dependence = _keys.ToDependence();
        double[] influence = [.. _gains.Select(row => row.Weight * (row.Gain - mean) / total)];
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
