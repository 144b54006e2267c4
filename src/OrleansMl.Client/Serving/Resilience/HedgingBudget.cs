namespace OrleansMl.Client.Serving.Resilience;

/// <summary>A token bucket for hedges: each call adds a fraction of a token, and each hedge takes one. Instances are thread-safe.</summary>
internal sealed class HedgingBudget(double share, int burst)
{
    // In thousandths of a hedge, to allow lock-free counting.
    private readonly long _share = Math.Max(1, (long)(share * 1000));
    private readonly long _full = burst * 1000L;
    private long _left = burst * 1000L;

    /// <summary>Records the start of a call, which adds a fraction of a token.</summary>
    public void Call()
    {
        var left = Volatile.Read(ref _left);
        while (left < _full)
        {
            var seen = Interlocked.CompareExchange(ref _left, Math.Min(_full, left + _share), left);
            if (seen == left)
                return;
            left = seen;
        }
    }

    /// <summary>Takes a token for one hedged request, or returns false if no token is left.</summary>
    public bool TryTake()
    {
        var left = Volatile.Read(ref _left);
        while (left >= 1000)
        {
            var seen = Interlocked.CompareExchange(ref _left, left - 1000, left);
            if (seen == left)
                return true;
            left = seen;
        }
        return false;
    }
}
