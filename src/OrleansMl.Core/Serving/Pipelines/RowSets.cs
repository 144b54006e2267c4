namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>The row sets of one plan; the same decisions give the same set.</summary>
internal sealed class RowSets
{
    private readonly List<RowSet> _sets = [];

    public RowSets() => All = Of([]);

    public RowSet All { get; }

    public int Count => _sets.Count;

    public RowSet Of(IEnumerable<int> decisions)
    {
        int[] ordered = [.. decisions.Distinct().Order()];
        var known = _sets.Find(set => set.Decisions.SequenceEqual(ordered));
        if (known is null)
        {
            known = new RowSet(_sets.Count, ordered);
            _sets.Add(known);
        }
        return known;
    }

    /// <summary>Returns the intersection, or null if it is always empty.</summary>
    public RowSet? Intersect(IEnumerable<RowSet> sets)
    {
        var met = Of(sets.SelectMany(set => set.Decisions));
        return met.Decisions.Any(d => met.Decisions.Contains(d ^ 1)) ? null : met;
    }

    /// <summary>Returns the union, or null if it cannot be expressed as a row set.</summary>
    public RowSet? Join(IReadOnlyList<RowSet> sets)
    {
        var joined = sets[^1];
        for (var i = sets.Count - 2; i >= 0; i--)
        {
            if (Join(joined, sets[i]) is not { } next)
                return null;
            joined = next;
        }
        return joined;
    }

    private RowSet? Join(RowSet a, RowSet b)
    {
        if (a.Covers(b))
            return a;
        if (b.Covers(a))
            return b;
        // The union of two sets that differ only in one decision's outcome is the set before that decision.
        foreach (var decision in a.Decisions)
        {
            var rest = a.Decisions.Where(d => d != decision);
            if (
                b.Decisions.Contains(decision ^ 1)
                && b.Decisions.Where(d => d != (decision ^ 1)).SequenceEqual(rest)
            )
                return Of(rest);
        }
        return null;
    }
}
