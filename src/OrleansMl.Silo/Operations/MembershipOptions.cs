using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Silo.Operations;

/// <summary>
/// Failure detection in the cluster. Section <c>Membership</c>. With the defaults, callers of a killed silo recover in about 5 s;
/// Orleans' own defaults take up to 30 s. Shorter times can declare slow silos dead, and a silo declared dead shuts down.
/// </summary>
internal sealed class MembershipOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Membership";

    /// <summary>Probe timeout and interval between probes, in seconds. Default 1.</summary>
    [Range(0.2, 60)]
    public double ProbeTimeoutSeconds { get; set; } = 1;

    /// <summary>Missed probes in a row after which a silo is suspected. Default 3.</summary>
    [Range(1, 20)]
    public int MissedProbes { get; set; } = 3;

    /// <summary>
    /// Silos that must suspect another before it is declared dead; in a small cluster, Orleans requires at most half of the live silos.
    /// Default 2, so that one silo with a faulty network cannot evict the others.
    /// </summary>
    public int VotesForDeath { get; set; } = 2;

    /// <summary>Silos that each silo probes. Default 5.</summary>
    [Range(1, 100)]
    public int ProbedSilos { get; set; } = 5;

    /// <summary>Seconds between reloads of the membership table, in addition to gossip. Default 10.</summary>
    [Range(1, 600)]
    public double TableRefreshSeconds { get; set; } = 10;

    /// <summary>
    /// Seconds between a silo's liveness updates in the membership table. After a whole-cluster failure, a restarted silo ignores entries
    /// that missed three updates. Default 5.
    /// </summary>
    [Range(1, 600)]
    public double AliveMarkSeconds { get; set; } = 5;

    /// <summary>Timeout in seconds for calls between silos. Default 20: longer than a failover, but still tolerable for users.</summary>
    [Range(1, 600)]
    public double ResponseTimeoutSeconds { get; set; } = 20;

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (VotesForDeath < 1 || VotesForDeath > ProbedSilos)
            yield return $"{nameof(VotesForDeath)}: expected 1 to {nameof(ProbedSilos)} ({ProbedSilos}), got {VotesForDeath}.";
    }
}
