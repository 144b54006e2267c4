namespace OrleansMl.Storage.Operations.Failovers;

/// <summary>Holds the receipts of this silo's latest commits. A database that has them has all of its earlier commits too. Thread-safe.</summary>
internal sealed class CommitLedger(TimeProvider time)
{
    // Twice the period of the heartbeat, which is a commit.
    private static readonly TimeSpan TrustReplicaFor = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<(long Period, string Session), CommitReceipt> _receipts = [];
    private long _replicatedAt;
    private long _doubtedAt;
    private long _confirmedAt = time.GetTimestamp();
    private volatile bool _awaitsReplica;
    private volatile bool _isOutdated;

    public TimeProvider Time => time;

    /// <summary>Whether the database accepts writes and makes them wait for a replica, as of the last probe.</summary>
    public bool AwaitsReplica
    {
        get => _awaitsReplica;
        set => _awaitsReplica = value;
    }

    /// <summary>Whether this silo still holds state from before a certain rollback.</summary>
    public bool IsOutdated
    {
        get => _isOutdated;
        set => _isOutdated = value;
    }

    /// <summary>Whether a query may see rows that the replica lacks, because some silo's wait for it was canceled.</summary>
    public bool IsInDoubt
    {
        get
        {
            lock (_lock)
                return _replicatedAt <= _doubtedAt
                    || time.GetElapsedTime(_replicatedAt) > TrustReplicaFor;
        }
    }

    /// <summary>The timestamp of the last confirmed commit.</summary>
    public long ConfirmedAt => Volatile.Read(ref _confirmedAt);

    public void Add(CommitReceipt receipt)
    {
        lock (_lock)
        {
            // A pooler gives one session to many connections, whose receipts arrive in any order.
            var key = (receipt.Period, receipt.Session);
            if (!_receipts.TryGetValue(key, out var known) || known.Number < receipt.Number)
                _receipts[key] = receipt;

            _replicatedAt = Math.Max(_replicatedAt, receipt.BeganAt);
            Volatile.Write(ref _confirmedAt, receipt.ConfirmedAt);
        }
    }

    /// <summary>Records that a commit may have become visible without reaching the replica.</summary>
    public void Doubt()
    {
        lock (_lock)
            _doubtedAt = time.GetTimestamp();
    }

    public CommitReceipt[] List()
    {
        lock (_lock)
            return [.. _receipts.Values];
    }

    /// <summary>Given receipts that the database has, forgets those that precede another one in its log.</summary>
    public void Trim(IReadOnlyCollection<CommitReceipt> found)
    {
        var latest = found.Max(receipt => (long?)receipt.BeganAt);
        lock (_lock)
        {
            foreach (var receipt in found.Where(receipt => receipt.ConfirmedAt < latest))
            {
                var key = (receipt.Period, receipt.Session);
                if (_receipts.GetValueOrDefault(key) == receipt)
                    _receipts.Remove(key);
            }
        }
    }

    public void Clear()
    {
        lock (_lock)
            _receipts.Clear();
    }
}
