namespace OrleansMl.Client.Serving.Resilience;

/// <summary>Tracks a percentile of recent call durations. Instances are thread-safe.</summary>
internal sealed class LatencyWindow(double percentile)
{
    /// <summary>The minimum number of calls needed to compute a percentile.</summary>
    public const int MinSamples = 20;

    private const int Size = 256;

    // The percentile changes slowly, so recompute it only once per this many calls.
    private const int Step = 16;

    private readonly long[] _ticks = new long[Size];
    private readonly long[] _sorted = new long[Size];
    private readonly Lock _gate = new();
    private long _count;
    private long _percentile = -1;

    /// <summary>The latency percentile, or null if too few calls were measured.</summary>
    public TimeSpan? Percentile =>
        Volatile.Read(ref _percentile) is >= 0 and var ticks ? new TimeSpan(ticks) : null;

    /// <summary>Records a completed call's duration.</summary>
    public void Add(TimeSpan duration)
    {
        lock (_gate)
        {
            _ticks[_count++ % Size] = duration.Ticks;
            if (_count < MinSamples || (_count > MinSamples && _count % Step != 0))
                return;
            var count = (int)Math.Min(_count, Size);
            _ticks.AsSpan(0, count).CopyTo(_sorted);
            _sorted.AsSpan(0, count).Sort();
            // Nearest-rank percentile.
            Volatile.Write(ref _percentile, _sorted[(int)Math.Ceiling(percentile * count) - 1]);
        }
    }
}
