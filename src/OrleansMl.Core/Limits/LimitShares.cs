namespace OrleansMl.Core.Limits;

/// <summary>
/// Divides one limit among silos with max-min fairness: a silo that demands no more than an equal share gets its demand. Outstanding shares
/// never total more than 1, because a reduction is reassigned only after its silo confirms it or its lease expires. Not thread-safe.
/// </summary>
public sealed class LimitShares
{
    // Lets a recently idle silo serve its next request without waiting.
    private const double MinDemand = 0.02;
    private const double MaxUnusedSeconds = 365 * 86_400;
    private readonly Dictionary<string, Entry> _entries = [];
    private readonly HashSet<string> _unreported;
    private readonly long _lease;
    private readonly long _frequency;
    private readonly long _unreportedUntil;
    private long _endedAt;
    private long _number;

    /// <summary>Starts from scratch or resumes after a failover.</summary>
    /// <param name="lease">The lease duration in clock ticks.</param>
    /// <param name="idle">How long the limit is known to have been unused, in ticks.</param>
    /// <param name="unheard">Silos that may still hold shares of unknown size.</param>
    /// <param name="number">A number greater than every earlier lease number.</param>
    /// <param name="now">The clock's timestamp.</param>
    /// <param name="frequency">Clock ticks per second.</param>
    public LimitShares(
        long lease,
        long idle,
        IEnumerable<string> unheard,
        long number,
        long now,
        long frequency
    )
    {
        _lease = lease;
        _frequency = frequency;
        _endedAt = now - idle;
        _unreported = new(unheard, StringComparer.Ordinal);
        _unreportedUntil = now + lease;
        _number = number;
    }

    /// <summary>Gives a silo its share.</summary>
    /// <param name="instance">The silo.</param>
    /// <param name="held">The silo's current lease number, or 0 if it has none.</param>
    /// <param name="share">That lease's share.</param>
    /// <param name="demand">The silo's demand, as a fraction of the whole limit.</param>
    /// <param name="now">The clock's timestamp.</param>
    /// <returns>The lease number, its share, and the seconds for which the limit is known to have been unused.</returns>
    public (long Number, double Share, double IdleSeconds) Renew(
        string instance,
        long held,
        double share,
        double demand,
        long now
    )
    {
        Expire(now);
        _unreported.Remove(instance);
        var idle =
            _entries.Count == 0 && _unreported.Count == 0 && held == 0
                ? Math.Max(0, now - _endedAt) / (double)_frequency
                : 0;
        var claimed = held > 0 && double.IsFinite(share) ? Math.Clamp(share, 0, 1) : 0;
        if (!_entries.TryGetValue(instance, out var entry))
        {
            entry = new Entry { Granted = claimed, Outstanding = claimed };
            _entries[instance] = entry;
        }
        else if (held == entry.Number)
        {
            entry.Outstanding = entry.Granted;
        }
        entry.Demand = double.IsFinite(demand) ? Math.Clamp(demand, MinDemand, 1e6) : 1e6;
        entry.ExpiresAt = now + _lease;
        var free = 1 - _entries.Values.Where(e => e != entry).Sum(e => e.Outstanding);
        // Unreported silos may hold the remainder: a silo without a lease gets at most an equal part of it, and one with a lease gets none.
        if (_unreported.Count > 0)
            free = held > 0 ? Math.Min(free, claimed) : free / (_unreported.Count + 1);
        var granted = Math.Max(0, Math.Min(Target(entry), free));
        entry.Granted = granted;
        entry.Outstanding = Math.Max(entry.Outstanding, granted);
        entry.Number = ++_number;
        return (entry.Number, granted, idle);
    }

    /// <summary>Takes a silo's share back.</summary>
    /// <param name="unusedSeconds">The silo's unused burst, as seconds of the whole rate. The next lease gets that of the last silo.</param>
    public void Release(string instance, long now, double unusedSeconds = 0)
    {
        Expire(now);
        _unreported.Remove(instance);
        if (_entries.Remove(instance))
            _endedAt =
                now
                - (
                    unusedSeconds > 0
                        ? (long)(Math.Min(unusedSeconds, MaxUnusedSeconds) * _frequency)
                        : 0
                );
    }

    private void Expire(long now)
    {
        if (now >= _unreportedUntil && _unreported.Count > 0)
        {
            _unreported.Clear();
            _endedAt = Math.Max(_endedAt, _unreportedUntil);
        }
        List<string>? ended = null;
        foreach (var (instance, entry) in _entries)
        {
            if (now < entry.ExpiresAt)
                continue;
            (ended ??= []).Add(instance);
            _endedAt = Math.Max(_endedAt, entry.ExpiresAt);
        }
        foreach (var instance in ended ?? [])
            _entries.Remove(instance);
    }

    // The share that a silo would get if all were reassigned at once.
    private double Target(Entry of)
    {
        var rest = 1.0;
        var count = _entries.Count;
        foreach (var entry in _entries.Values.OrderBy(entry => entry.Demand))
        {
            var equal = rest / count;
            if (entry.Demand > equal)
            {
                // A silo that demands more than the equal share gets at least that share.
                return of.Demand >= entry.Demand ? equal : of.Demand;
            }
            rest -= entry.Demand;
            count--;
        }
        // All demands are met, so divide the surplus as headroom.
        return of.Demand + (rest / _entries.Count);
    }

    private sealed class Entry
    {
        public long Number { get; set; }

        public double Granted { get; set; }

        // The largest share that the silo may still be using. It exceeds the last grant until the silo confirms a reduction.
        public double Outstanding { get; set; }

        public double Demand { get; set; }

        public long ExpiresAt { get; set; }
    }
}
