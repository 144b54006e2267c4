namespace OrleansMl.Core.Serving.Batching;

/// <summary>Decides whether to start a concurrent run or let the queue grow first.</summary>
public static class BatchPacing
{
    /// <summary>
    /// Decides whether to start another run now. Callers that just got responses return one by one, and running the first few alongside an
    /// efficient batch would repeatedly spend a full batch's cost on them. They therefore wait until they form an efficient batch or the other
    /// run ends. While runs are small, calls start immediately.
    /// </summary>
    /// <param name="waiting">The number of queued rows.</param>
    /// <param name="running">The number of rows being processed.</param>
    public static bool ShouldStartConcurrentRun(
        long waiting,
        long running,
        BatchRules rules,
        BatchCostTable costs
    )
    {
        ArgumentNullException.ThrowIfNull(rules);
        ArgumentNullException.ThrowIfNull(costs);
        var efficient = Math.Min(costs.EfficientRows, rules.MaxRows);
        return waiting >= efficient || running < efficient;
    }

    /// <summary>
    /// Returns the next run's row limit. One run with the whole queue would leave the other instances idle, so the queue is split as long as
    /// each part is at least twice the efficient size. Assuming a fixed cost plus a per-row cost, a row then costs at most 25% more than the
    /// optimum.
    /// </summary>
    /// <param name="waiting">The number of queued rows.</param>
    /// <param name="runs">The number of runs in progress.</param>
    /// <param name="minTicks">The minimum run time that justifies another thread.</param>
    public static int MaxRowsOfNextRun(
        long waiting,
        int runs,
        BatchRules rules,
        BatchCostTable costs,
        long minTicks
    )
    {
        ArgumentNullException.ThrowIfNull(rules);
        ArgumentNullException.ThrowIfNull(costs);
        var free = rules.Instances - runs;
        if (free < 2 || rules.MaxRows == 1)
            return rules.MaxRows;
        var parts = Math.Min(free, waiting / (2L * costs.EfficientRows));
        if (parts < 2)
            return rules.MaxRows;
        var rows = (int)Math.Min(rules.MaxRows, (waiting + parts - 1) / parts);
        return costs.AtLeast(rows) < minTicks ? rules.MaxRows : rows;
    }
}
