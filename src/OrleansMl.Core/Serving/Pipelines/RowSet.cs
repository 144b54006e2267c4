namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>
/// A subset of a request's rows, identified by the branches taken. A branch is encoded as decision × 2, plus 1 if the condition is false. No
/// decisions means all rows.
/// </summary>
internal sealed class RowSet(int index, IReadOnlyList<int> decisions)
{
    /// <summary>The set's index in the plan.</summary>
    public int Index => index;

    /// <summary>The encoded branches in ascending order.</summary>
    public IReadOnlyList<int> Decisions => decisions;

    public bool IsAll => decisions.Count == 0;

    /// <summary>Checks whether this set contains every row of the other.</summary>
    public bool Covers(RowSet other) => decisions.All(other.Decisions.Contains);
}
