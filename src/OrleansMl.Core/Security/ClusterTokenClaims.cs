using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

public sealed record ClusterTokenClaims
{
    /// <summary>The cluster for which the token is valid.</summary>
    public required string Cluster { get; init; }

    /// <summary>The signing key's ID.</summary>
    public required string Key { get; init; }

    /// <summary>The identity recorded in the audit log.</summary>
    public required string Subject { get; init; }

    /// <inheritdoc cref="AccessGrant.OtherIdentities"/>
    public IReadOnlyList<string>? OtherIdentities { get; init; }

    /// <summary>The ID of the API key that the token was issued to and ends with. Null if it was not issued to a key in the ring.</summary>
    public string? ApiKey { get; init; }

    /// <summary>The hexadecimal SHA-256 of that API key. The token becomes invalid when this secret is no longer accepted.</summary>
    public string? ApiKeyDigest { get; init; }

    public required Permission Permissions { get; init; }

    /// <summary>Its permissions by project; null if it has none.</summary>
    public IReadOnlyDictionary<string, Permission>? Projects { get; init; }

    /// <summary>The models that the token may access.</summary>
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>When it was issued, milliseconds since 1970.</summary>
    public required long IssuedMs { get; init; }

    /// <summary>When it expires, milliseconds since 1970.</summary>
    public required long ExpiresMs { get; init; }
}
