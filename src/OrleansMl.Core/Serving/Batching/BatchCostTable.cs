namespace OrleansMl.Core.Serving.Batching;

/// <summary>
/// Measured run times by batch size, weighted towards recent runs. Uses a table rather than a linear model, since two rows may cost the same as
/// one. Not thread-safe.
/// </summary>
public sealed class BatchCostTable
{
    // A smoothing factor of 1/8 tracks a change within about twenty runs and damps a single slow run.
    private const int Weight = 8;

    // A batch size is efficient if its per-row cost is within this factor of the best.
    private const double Efficient = 1.5;

    private long[] _ticks = [];

    /// <summary>The smallest measured batch size with a near-optimal per-row cost, or 1 before any measurement.</summary>
    public int EfficientRows
    {
        get
        {
            var min = double.MaxValue;
            for (var i = 0; i < _ticks.Length; i++)
            {
                if (_ticks[i] > 0)
                    min = Math.Min(min, RowTicks(i));
            }
            for (var i = 0; i < _ticks.Length; i++)
            {
                if (_ticks[i] > 0 && RowTicks(i) <= min * Efficient)
                    return BatchSizes.LargestOf(i);
            }
            return 1;
        }
    }

    /// <summary>Records a run's duration.</summary>
    public void Record(int rows, long ticks)
    {
        var at = BatchSizes.ClassOf(rows);
        if (at >= _ticks.Length)
            Array.Resize(ref _ticks, at + 1);
        // 0 is reserved for sizes that were never measured.
        ticks = Math.Max(1, ticks);
        if (_ticks[at] == 0)
        {
            _ticks[at] = ticks;
            return;
        }
        // A preempted run says nothing about the model, so cap it at twice the usual cost.
        ticks = Math.Min(ticks, 2 * _ticks[at]);
        _ticks[at] = Math.Max(1, _ticks[at] + ((ticks - _ticks[at]) / Weight));
    }

    /// <summary>Returns a batch size's measured cost, or 0 if it was never measured.</summary>
    public long Of(int rows)
    {
        var at = BatchSizes.ClassOf(rows);
        return at < _ticks.Length ? _ticks[at] : 0;
    }

    /// <summary>
    /// Returns a lower bound on a batch's cost in clock ticks, or 0 if unknown. An unmeasured size costs no less than a smaller one, and no
    /// less per row than a larger one.
    /// </summary>
    public long AtLeast(int rows)
    {
        var at = BatchSizes.ClassOf(rows);
        if (at < _ticks.Length && _ticks[at] > 0)
            return _ticks[at];
        var min = 0L;
        for (var i = 0; i < _ticks.Length; i++)
        {
            if (i < at)
                min = Math.Max(min, _ticks[i]);
            else if (_ticks[i] > 0)
                min = Math.Max(min, (long)((double)_ticks[i] * rows / BatchSizes.LargestOf(i)));
        }
        return min;
    }

    private double RowTicks(int sizeClass) =>
        (double)_ticks[sizeClass] / BatchSizes.LargestOf(sizeClass);
}
