using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Contracts.Trust;

/// <summary>An API key change, as sent from the gateway to the cluster. The gateway sends only the digest of the key's secret.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeyChange")]
public sealed record ApiKeyChange
{
    /// <summary>An idempotency key chosen by the caller: a repeated request with the same value has no further effect.</summary>
    [Id(0)]
    public required string CommandId { get; init; }

    /// <summary>The key's id.</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The SHA-256 of the new key string; empty for a revocation.</summary>
    [Id(2)]
    public string Digest { get; init; } = "";

    /// <summary>For a new key: its name.</summary>
    [Id(3)]
    public string Name { get; init; } = "";

    /// <summary>For a new key: its roles.</summary>
    [Id(4)]
    public IReadOnlyList<AccessRole> Roles { get; init; } = [];

    /// <summary>For a new key: its models.</summary>
    [Id(5)]
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>For a new key: when it expires.</summary>
    [Id(6)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>For a rotation: how long the old secret remains valid.</summary>
    [Id(7)]
    public TimeSpan Grace { get; init; }

    /// <summary>The caller who made the request.</summary>
    [Id(8)]
    public string By { get; init; } = "";

    /// <summary>For a new key or a change of limits: the usage limits; null uses the cluster's default.</summary>
    [Id(9)]
    public LimitPolicy? Limits { get; init; }

    /// <summary>For a new key: its roles by project.</summary>
    [Id(10)]
    public IReadOnlyDictionary<string, IReadOnlyList<AccessRole>>? ProjectRoles { get; init; }
}
