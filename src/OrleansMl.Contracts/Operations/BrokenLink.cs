namespace OrleansMl.Contracts.Operations;

/// <summary>A network link that is down, between two silos or between a silo and the database.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BrokenLink")]
public sealed record BrokenLink
{
    /// <summary>The name of the silo whose probes get no response.</summary>
    [Id(0)]
    public required string Silo { get; init; }

    /// <summary>The name of the silo that does not respond; null for the database.</summary>
    [Id(1)]
    public string? Peer { get; init; }

    /// <summary>A sentence that names the link, and the silo that the cluster removed because of it, if any.</summary>
    [Id(2)]
    public required string Description { get; init; }
}
