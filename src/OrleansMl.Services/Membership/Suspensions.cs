namespace OrleansMl.Services.Membership;

/// <summary>
/// Tracks which silos are suspended. A witness fences a silo's current epoch, the silo then gives up OrleansMl's grains, and it resumes in
/// the next epoch. A late report about an earlier epoch therefore suspends nobody. Not thread-safe.
/// </summary>
internal sealed class Suspensions(SiloAddress self, bool isSuspendable)
{
    private readonly Dictionary<SiloAddress, int> _suspended = [];

    /// <inheritdoc cref="LinkReport.Epoch"/>
    public int Epoch { get; private set; } = isSuspendable ? 1 : 0;

    public bool IsSuspended => _suspended.ContainsKey(self);

    /// <inheritdoc cref="LinkReport.Suspended"/>
    public Dictionary<SiloAddress, int> Known => new(_suspended);

    /// <summary>Records that the database rejects a silo's writes, and that none is in progress.</summary>
    public void Add(SiloAddress silo, int epoch) => _suspended[silo] = epoch;

    public void Resume()
    {
        _suspended.Remove(self);
        Epoch++;
    }

    /// <summary>Returns the suspended members, according to this silo and the silos that it reaches.</summary>
    public List<SiloAddress> Update(IReadOnlyDictionary<SiloAddress, LinkReport> peers)
    {
        foreach (var (silo, epoch) in Known.Where(known => !known.Key.Equals(self)))
        {
            if (peers.GetValueOrDefault(silo)?.Epoch != epoch)
                _suspended.Remove(silo);
        }

        HashSet<SiloAddress> unreachable = [];
        foreach (var (reporter, report) in peers)
        {
            foreach (var (silo, epoch) in report.Suspended?.AsEnumerable() ?? [])
            {
                if (silo.Equals(self) ? epoch == Epoch : silo.Equals(reporter))
                    Add(silo, epoch);
                else if (!silo.Equals(self) && !peers.ContainsKey(silo))
                    unreachable.Add(silo);
            }
        }

        return [.. _suspended.Keys.Union(unreachable).Order()];
    }
}
