namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>Tracks a model's active sequences until they end or time out. Not thread-safe.</summary>
internal sealed class ActiveSequenceTracker
{
    // Throttle pruning, so that a flood of rejected requests does not scan all seats each time.
    private static readonly TimeSpan PrunePeriod = TimeSpan.FromSeconds(1);
    private readonly Dictionary<string, DateTimeOffset> _expiresAt = [];
    private DateTimeOffset _prunedAt;

    public int Count => _expiresAt.Count;

    /// <summary>Acquires or renews a seat. Returns false if the limit is reached.</summary>
    public bool TryEnter(string sequence, int max, TimeSpan idle, DateTimeOffset now)
    {
        if (_expiresAt.Count >= max && now - _prunedAt >= PrunePeriod)
            Prune(now);
        if (_expiresAt.Count >= max && !_expiresAt.ContainsKey(sequence))
            return false;
        _expiresAt[sequence] = now + idle;
        return true;
    }

    /// <summary>Renews a seat, restoring it if it was lost.</summary>
    public void Renew(string sequence, TimeSpan idle, DateTimeOffset now) =>
        _expiresAt[sequence] = now + idle;

    public void Leave(string sequence) => _expiresAt.Remove(sequence);

    private void Prune(DateTimeOffset now)
    {
        _prunedAt = now;
        foreach (var (sequence, until) in _expiresAt)
        {
            if (until <= now)
                _expiresAt.Remove(sequence);
        }
    }
}
