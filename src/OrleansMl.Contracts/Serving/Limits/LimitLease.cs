namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>A silo's temporary share of a limit.</summary>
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
    /// In a first lease, the number of seconds for which no silo has used the limit. The silo fills its token buckets for that time.
    /// </summary>
    [Id(2)]
    public double IdleSeconds { get; init; }

    /// <summary>The lease's duration in seconds, measured from the request.</summary>
    [Id(3)]
    public double Seconds { get; init; }

    /// <summary>The response to the usage report, if one was sent.</summary>
    [Id(4)]
    public UsageGrant? Grant { get; init; }
}
