using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>What a cluster token says.</summary>
public sealed record ClusterTokenClaims
{
    /// <summary>The cluster that it is for.</summary>
    public required string Cluster { get; init; }

    /// <summary>The key that signed it.</summary>
    public required string Key { get; init; }

    /// <summary>Whom the audit log names.</summary>
    public required string Subject { get; init; }

    /// <inheritdoc cref="AccessGrant.OtherIdentities"/>
    public IReadOnlyList<string>? OtherIdentities { get; init; }

    /// <summary>The id of the API key that it was issued to: it ends with that key. Null: none of the ring.</summary>
    public string? ApiKey { get; init; }

    /// <summary>SHA-256 of that key's text, hexadecimal: the token ends when this secret is no longer taken.</summary>
    public string? ApiKeyDigest { get; init; }

    /// <summary>What it permits.</summary>
    public required Permission Permissions { get; init; }

    /// <summary>Its permissions by project; null if it has none.</summary>
    public IReadOnlyDictionary<string, Permission>? Projects { get; init; }

    /// <summary>The models that it may touch.</summary>
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>When it was issued, milliseconds since 1970.</summary>
    public required long IssuedMs { get; init; }

    /// <summary>When it expires, milliseconds since 1970.</summary>
    public required long ExpiresMs { get; init; }
}
