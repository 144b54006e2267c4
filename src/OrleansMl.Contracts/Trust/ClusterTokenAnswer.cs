using System.ComponentModel;

namespace OrleansMl.Contracts.Trust;

/// <summary>A token for grain calls.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterTokenAnswer
{
    /// <summary>The token; a secret while it is valid.</summary>
    public required string Token { get; init; }

    /// <summary>The name recorded in the audit log.</summary>
    public required string Subject { get; init; }

    /// <summary>The token's permissions, for example <c>read, predict</c>.</summary>
    public required string Permissions { get; init; }

    /// <summary>The models that the token may access.</summary>
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>When it expires, by the cluster's clock.</summary>
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>The number of seconds until the token expires. Use this value if your clock may differ from the cluster's.</summary>
    public required double ExpiresInSeconds { get; init; }

    /// <summary>
    /// The token's permissions by project; null if the token has no project permissions. For the default project, see
    /// <see cref="Permissions"/>.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Projects { get; init; }
}
