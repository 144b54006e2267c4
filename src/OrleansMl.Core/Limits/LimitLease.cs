namespace OrleansMl.Core.Limits;

/// <summary>A lease that gives one silo a share of a cluster-wide rate limit for a limited time.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LimitLease")]
public sealed record LimitLease
{
    /// <summary>The lease's number.</summary>
    [Id(0)]
    public long Number { get; init; }

    /// <summary>The silo's fraction of each rate, burst and concurrency limit, 0 to 1. The fractions of all silos sum to at most 1.</summary>
    [Id(1)]
    public double Share { get; init; }

    /// <summary>
    /// How long the rate limit went unused across the cluster, in seconds. Set only in the first lease after an idle period. The silo's
    /// rate limiter uses this idle time to refill its burst allowance.
    /// </summary>
    [Id(2)]
    public double IdleSeconds { get; init; }

    /// <summary>The lease's duration in seconds, measured from when the silo requested the lease.</summary>
    [Id(3)]
    public double Seconds { get; init; }

    /// <summary>The quota granted in response to the silo's usage report, or null if the silo sent no report.</summary>
    [Id(4)]
    public UsageGrant? Grant { get; init; }
}
