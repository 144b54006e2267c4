using OrleansMl.Core.Numerics;

namespace OrleansMl.Core.Code.Search;

/// <summary>The median stopping rule: a trial is pruned if its best value so far is worse than the median of the completed trials at its step.</summary>
/// <param name="direction">Which values are better.</param>
/// <param name="warmupSteps">The first step at which a trial may be pruned.</param>
internal sealed class MedianPruner(SearchDirection direction, long warmupSteps)
{
    /// <summary>The median of fewer trials says too little.</summary>
    private const int MinCompleted = 3;

    private readonly List<(long[] Steps, double[] Losses)> _completed = [];

    /// <summary>Adds the values of a completed trial, by step.</summary>
    public void Add(SortedList<long, double> curve) =>
        _completed.Add(([.. curve.Keys], [.. curve.Values.Select(ToLoss)]));

    /// <summary>Decides whether to stop a trial with these values, by step.</summary>
    public bool ShouldPrune(SortedList<long, double> curve)
    {
        if (curve.Count == 0 || curve.Keys[^1] < warmupSteps)
            return false;

        // Only trials that continued past the step count: at its last step, stopping a trial would save nothing and lose its outputs.
        var step = curve.Keys[^1];
        var losses = _completed
            .Where(other =>
                other.Steps.Length > 0 && other.Steps[0] <= step && step < other.Steps[^1]
            )
            .Select(other =>
            {
                var index = Array.BinarySearch(other.Steps, step);
                return other.Losses[index >= 0 ? index : ~index - 1];
            })
            .ToList();
        if (losses.Count < MinCompleted)
            return false;

        return curve.Values.Min(ToLoss) > OrderStatistics.Median(losses);
    }

    private double ToLoss(double value)
    {
        if (double.IsNaN(value))
            return double.PositiveInfinity;
        return direction is SearchDirection.Maximize ? -value : value;
    }
}
