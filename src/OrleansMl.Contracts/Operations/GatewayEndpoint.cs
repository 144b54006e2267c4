namespace OrleansMl.Contracts.Operations;

/// <summary>A gateway that currently accepts requests.</summary>
public sealed record GatewayEndpoint
{
    /// <summary>The name of the silo that hosts the gateway.</summary>
    public required string Silo { get; init; }

    /// <summary>The HTTP address.</summary>
    public required string Url { get; init; }

    /// <summary>The gateway's gRPC address; null if the gateway does not serve gRPC.</summary>
    public string? GrpcUrl { get; init; }
}
