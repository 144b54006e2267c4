namespace OrleansMl.Core.Serving.Batching;

/// <summary>Deadline-based admission: rejects a call on arrival if even the best-case wait is too long.</summary>
public static class BatchAdmission
{
    /// <summary>Estimates the earliest completion time of a call that arrives now.</summary>
    /// <param name="now">The clock's timestamp.</param>
    /// <param name="callsAhead">The number of queued calls ahead of this one.</param>
    /// <param name="rowsAhead">The number of rows in those calls.</param>
    /// <param name="freeAt">The earliest time that a run can start; now or earlier if one can start immediately.</param>
    public static long EarliestEnd(
        long now,
        int rows,
        int callsAhead,
        long rowsAhead,
        long freeAt,
        BatchRules rules,
        BatchCostTable costs
    )
    {
        ArgumentNullException.ThrowIfNull(rules);
        ArgumentNullException.ThrowIfNull(costs);
        var begin = Math.Max(now, freeAt);
        if (rules.MaxRows == 1)
        {
            var each = callsAhead == 0 ? 0 : costs.AtLeast((int)(rowsAhead / callsAhead));
            return begin + Waves(callsAhead, rules) * each + costs.AtLeast(rows);
        }
        // Rows that do not fill a batch share this call's batch.
        var full = rowsAhead / rules.MaxRows;
        var rest = (int)Math.Min(rules.MaxRows, (rowsAhead % rules.MaxRows) + rows);
        return begin
            + (Waves(full, rules) * costs.AtLeast(rules.MaxRows))
            + costs.AtLeast(Math.Max(rest, rows));
    }

    private static long Waves(long runs, BatchRules rules) => runs / rules.Instances;
}
