namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>A silo's request for its share of a limit.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.LimitRenewal")]
public sealed record LimitRenewal
{
    /// <summary>The silo's process.</summary>
    [Id(0)]
    public required string Instance { get; init; }

    /// <summary>The number of the silo's current lease; 0 if it has none.</summary>
    [Id(1)]
    public long Held { get; init; }

    /// <summary>The share of that lease, 0 to 1.</summary>
    [Id(2)]
    public double Share { get; init; }

    /// <summary>The silo's recent demand as a fraction of the whole limit: 0.5 is half, and more than 1 exceeds the cluster-wide limit.</summary>
    [Id(3)]
    public double Demand { get; init; }

    /// <summary>Whether the silo releases its share.</summary>
    [Id(4)]
    public bool Release { get; init; }

    /// <summary>The policy that the silo enforces.</summary>
    [Id(5)]
    public required LimitPolicy Policy { get; init; }

    /// <summary>The policy's revision.</summary>
    [Id(6)]
    public long Revision { get; init; }

    /// <summary>The usage report; null if it is deferred.</summary>
    [Id(7)]
    public UsageReport? Report { get; init; }
}
