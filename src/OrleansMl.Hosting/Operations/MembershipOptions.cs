using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// How quickly the cluster detects a failed silo. With the defaults, requests succeed again about 5 s after a silo is killed (Orleans' own
/// defaults take up to 30 s). With shorter timeouts, a silo that is merely slow may be declared dead and shut down.
/// </summary>
internal sealed class MembershipOptions : ICheckedOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "Membership";

    /// <summary>
    /// Seconds between the health probes that silos send to each other. A probe also times out after this many seconds. Default 1.
    /// </summary>
    [Range(0.2, 60)]
    public double ProbeTimeoutSeconds { get; set; } = 1;

    /// <summary>A silo is suspected to be down after it misses this many health probes in a row. Default 3.</summary>
    [Range(1, 20)]
    public int MissedProbes { get; set; } = 3;

    /// <summary>
    /// Number of votes from other silos that are needed to declare an unresponsive silo dead. In a small cluster, Orleans lowers the
    /// required number to half of the live silos. Default 2, so that one silo with a faulty network cannot evict the others.
    /// </summary>
    public int VotesForDeath { get; set; } = 2;

    /// <summary>Each silo checks the health of this many other silos. Default 5.</summary>
    [Range(1, 100)]
    public int ProbedSilos { get; set; } = 5;

    /// <summary>
    /// Seconds between reloads of the membership table, the list of silos in the database. Between reloads, silos notify each other
    /// directly when the membership changes. Default 10.
    /// </summary>
    [Range(1, 600)]
    public double TableRefreshSeconds { get; set; } = 10;

    /// <summary>
    /// Seconds between the heartbeats that each silo writes to the membership table. When the whole cluster restarts after a failure, it
    /// ignores old members that have missed three heartbeats. Default 5.
    /// </summary>
    [Range(1, 600)]
    public double AliveMarkSeconds { get; set; } = 5;

    /// <summary>
    /// Seconds after which the cluster removes a silo that lacks the database while other silos have it, or one end of a broken link between
    /// two silos. If that would remove most silos, the cluster waits three times as long. Default 10.
    /// </summary>
    [Range(8, 3_600)]
    public double LinkTimeoutSeconds { get; set; } = 10;

    /// <summary>
    /// Whether the cluster declares this silo dead after <c>LinkTimeoutSeconds</c>, which ends its process. If false, the silo gives up
    /// only OrleansMl's grains and tasks until its links work again. Default true, and false in your own silo.
    /// </summary>
    public bool RemoveSilo { get; set; } = true;

    /// <summary>
    /// Timeout in seconds for calls between silos. Default 20, which is longer than a failover takes but still a tolerable wait for users.
    /// </summary>
    [Range(1, 600)]
    public double ResponseTimeoutSeconds { get; set; } = 20;

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (VotesForDeath < 1 || VotesForDeath > ProbedSilos)
            yield return $"{nameof(VotesForDeath)}: expected 1 to {nameof(ProbedSilos)} ({ProbedSilos}), got {VotesForDeath}.";
    }
}
