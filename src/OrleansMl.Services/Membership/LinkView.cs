namespace OrleansMl.Services.Membership;

/// <summary>
/// Decides from the silos' reports which silos are half-connected. Orleans removes a silo that responds to no one, but not one that lacks
/// only the database or one peer.
/// </summary>
/// <param name="reports">The current reports: this silo's own, and those of the silos that it reaches.</param>
internal sealed class LinkView(
    SiloAddress self,
    IReadOnlyCollection<SiloAddress> members,
    IReadOnlyDictionary<SiloAddress, LinkReport> reports
)
{
    /// <summary>
    /// How long a link is down before it counts as broken. It exceeds the age of any report's evidence, so a fault that affects all
    /// silos is never mistaken for the fault of the silo that noticed it first.
    /// </summary>
    public static readonly TimeSpan BrokenAfter = TimeSpan.FromSeconds(7);

    // When most silos lack the database, it is more likely returning from an outage than cut off from them.
    private const int MajorityFactor = 3;

    private LinkReport Own => reports[self];

    /// <summary>The broken links. A link between two silos appears once for each end that reports it.</summary>
    public IEnumerable<LinkFault> Broken => Faults.Where(fault => fault.Duration >= BrokenAfter);

    /// <summary>Whether this silo has neither the database nor half of the cluster.</summary>
    public bool IsInMinority =>
        Own.DatabaseDown >= BrokenAfter
        && 2 * Broken.Count(fault => fault.Silo.Equals(self) && fault.Peer is not null)
            > members.Count;

    private IEnumerable<LinkFault> Faults =>
        from report in reports
        from fault in report
            .Value.Unreachable.Where(peer => members.Contains(peer.Key))
            .Select(peer => new LinkFault(report.Key, peer.Key, peer.Value))
            .Prepend(new LinkFault(report.Key, null, report.Value.DatabaseDown))
        where fault.Duration > TimeSpan.Zero
        select fault;

    /// <summary>Returns the half-connected silos, each with the link that it lacks and for how long.</summary>
    public IEnumerable<LinkFault> FindHalfConnected()
    {
        var longestUp = reports.Values.Max(report => report.DatabaseUp);
        foreach (var fault in Broken)
        {
            if (fault.Peer is null && longestUp >= BrokenAfter)
                yield return fault with
                {
                    Duration = fault.Duration < longestUp ? fault.Duration : longestUp,
                };
            else if (fault.Peer is { } peer && reports.Values.Any(IsWitnessOf(fault)))
                yield return IsWorseConnected(fault.Silo, peer)
                    ? fault
                    : new LinkFault(peer, fault.Silo, fault.Duration);
        }
    }

    /// <summary>Returns the silo that this silo should suspend or declare dead now, or null. Only a silo that reaches everything involved decides.</summary>
    /// <param name="timeout">How long a silo may stay half-connected.</param>
    /// <param name="evicted">The number of recently evicted silos that have not returned.</param>
    /// <param name="suspended">The silos that need no eviction.</param>
    public LinkFault? FindEviction(
        TimeSpan timeout,
        int evicted,
        IReadOnlyList<SiloAddress> suspended
    )
    {
        if (Own.DatabaseUp < BrokenAfter)
            return null;

        var candidates = FindHalfConnected().ToList();
        if (candidates.Exists(fault => fault.Silo.Equals(self)))
            return null;

        // Silos that have only just lost the database count too, so that the first of them does not look like an exception.
        var affected = candidates
            .Select(fault => fault.Silo)
            .Union(Faults.Where(fault => fault.Peer is null).Select(fault => fault.Silo))
            .Count();
        if (2 * (affected + evicted) > members.Count + evicted)
            timeout *= MajorityFactor;

        return candidates
            .Where(fault => !suspended.Contains(fault.Silo))
            .Where(fault => fault.Duration >= timeout && IsWitnessOf(fault)(Own))
            .MaxBy(fault => fault.Duration);
    }

    private static Func<LinkReport, bool> IsWitnessOf(LinkFault fault) =>
        report =>
            report.Reached.Contains(fault.Silo)
            && (fault.Peer is null || report.Reached.Contains(fault.Peer));

    // Among equals, the newer silo leaves. A silo that has rejoined is the newer one, so a flapping link always evicts the same end.
    private bool IsWorseConnected(SiloAddress one, SiloAddress other) =>
        (CountFaults(one) - CountFaults(other)) switch
        {
            0 => one.CompareTo(other) > 0,
            var difference => difference > 0,
        };

    private int CountFaults(SiloAddress silo) =>
        Faults
            .Where(fault => silo.Equals(fault.Silo) || silo.Equals(fault.Peer))
            .Select(fault => silo.Equals(fault.Silo) ? fault.Peer : fault.Silo)
            .Distinct()
            .Count();
}
