using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Core.Limits;

/// <summary>A silo's request to obtain or renew its share of a cluster-wide rate limit.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LimitRenewal")]
public sealed record LimitRenewal
{
    /// <summary>The ID of the silo's process.</summary>
    [Id(0)]
    public required string Instance { get; init; }

    /// <summary>The number that identifies the silo's current lease, or 0 if the silo has no lease.</summary>
    [Id(1)]
    public long Held { get; init; }

    /// <summary>The fraction of the rate limit that the silo's current lease grants, 0 to 1.</summary>
    [Id(2)]
    public double Share { get; init; }

    /// <summary>
    /// The silo's recent demand as a fraction of the cluster-wide rate limit. A demand above 1 means that this silo alone receives
    /// more traffic than the cluster-wide limit allows.
    /// </summary>
    [Id(3)]
    public double Demand { get; init; }

    /// <summary>Whether the silo gives up its share of the rate limit.</summary>
    [Id(4)]
    public bool Release { get; init; }

    /// <summary>The policy that the silo enforces.</summary>
    [Id(5)]
    public required LimitPolicy Policy { get; init; }

    /// <summary>The policy's revision.</summary>
    [Id(6)]
    public long Revision { get; init; }

    /// <summary>The silo's usage report, or null if the silo defers the report to a later renewal.</summary>
    [Id(7)]
    public UsageReport? Report { get; init; }

    /// <summary>With <see cref="Release"/>: the unused burst, as the seconds in which the rate refills it.</summary>
    [Id(8)]
    public double UnusedSeconds { get; init; }
}
