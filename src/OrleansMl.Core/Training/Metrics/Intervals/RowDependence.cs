namespace OrleansMl.Core.Training.Metrics.Intervals;

/// <summary>The ways in which evaluated rows depend on each other.</summary>
public sealed record RowDependence
{
    /// <summary>Independent rows.</summary>
    public static RowDependence None { get; } = new();

    /// <summary>One group key per row, equal within a group; a key that is not finite is a group of one row. Null: there are no groups.</summary>
    public IReadOnlyList<double>? Groups { get; init; }

    /// <summary>One time per row, in any unit; not finite where it is missing. Null: the rows have no time.</summary>
    public IReadOnlyList<double>? Times { get; init; }

    /// <summary>For out-of-fold predictions, the evaluated folds divided by the folds that each model trained on; otherwise 0.</summary>
    public double FoldOverlap { get; init; }

    /// <summary>Sums the influence of some rows by group. Without groups, every row is its own.</summary>
    internal double[] SumByGroup(double[] influence, int[] rows)
    {
        if (Groups is null)
            return influence;

        var sums = new Dictionary<double, double>();
        var ungrouped = new List<double>();
        for (var i = 0; i < rows.Length; i++)
        {
            var group = Groups[rows[i]];
            if (double.IsFinite(group))
                sums[group] = sums.GetValueOrDefault(group) + influence[i];
            else
                ungrouped.Add(influence[i]);
        }
        return [.. sums.Values, .. ungrouped];
    }
}
