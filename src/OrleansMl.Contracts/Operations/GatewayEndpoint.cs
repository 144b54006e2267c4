namespace OrleansMl.Contracts.Operations;

/// <summary>A gateway that currently accepts requests.</summary>
public sealed record GatewayEndpoint
{
    /// <summary>Its silo's name.</summary>
    public required string Silo { get; init; }

    /// <summary>The HTTP address.</summary>
    public required string Url { get; init; }

    /// <summary>The gRPC address; null if the gateway has none.</summary>
    public string? GrpcUrl { get; init; }
}
