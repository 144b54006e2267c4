namespace OrleansMl.Core.Training.Evaluators;

/// <summary>One prediction after its comparison with the ground truth.</summary>
/// <param name="Statistics">Values that only the row's evaluator interprets. NaN marks one that the row does not define.</param>
/// <param name="Unit">The row's query or series. Rows without one form a single unit, unless the task's unit is the row.</param>
public readonly record struct ScoredRow(double[] Statistics, string? Unit = null)
{
    /// <summary>The sample weight of a row that is a unit by itself; null for equal weights.</summary>
    internal double? Weight { get; init; }

    internal double this[int position] => Statistics[position];
}
