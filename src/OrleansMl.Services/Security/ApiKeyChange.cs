using OrleansMl.Contracts.Serving.Limits;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Services.Security;

/// <summary>An API key change, as sent from the gateway to the cluster. The gateway sends only a hash of the key's secret, never the secret itself.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyChange")]
public sealed record ApiKeyChange
{
    /// <summary>An idempotency key chosen by the caller. A repeated request with the same idempotency key has no further effect.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The key's id.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The SHA-256 hash of the complete new API key; empty if the change revokes a key.</summary>
    [Id(2)]
    public string Digest { get; init; } = "";

    /// <summary>The name of the API key to create.</summary>
    [Id(3)]
    public string Name { get; init; } = "";

    /// <summary>The roles of the API key to create.</summary>
    [Id(4)]
    public IReadOnlyList<AccessRole> Roles { get; init; } = [];

    /// <summary>The models that the new API key may access.</summary>
    [Id(5)]
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The time at which the new API key expires.</summary>
    [Id(6)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>How long the old secret remains valid after the API key is rotated.</summary>
    [Id(7)]
    public TimeSpan Grace { get; init; }

    /// <summary>The caller who made the request.</summary>
    [Id(8)]
    public string By { get; init; } = "";

    /// <summary>The usage limits to set when an API key is created or its limits are changed. If null, the cluster's default limits apply.</summary>
    [Id(9)]
    public LimitPolicy? Limits { get; init; }

    /// <summary>The new API key's roles in each project.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, IReadOnlyList<AccessRole>>? ProjectRoles { get; init; }
}
