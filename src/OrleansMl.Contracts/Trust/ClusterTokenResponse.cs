namespace OrleansMl.Contracts.Trust;

/// <summary>A token that authorizes an Orleans client to call grains.</summary>
public sealed record ClusterTokenResponse
{
    /// <summary>The token string, which must be kept secret until the token expires.</summary>
    public required string Token { get; init; }

    /// <summary>The caller name under which the audit log records calls made with this token.</summary>
    public required string Subject { get; init; }

    /// <summary>The token's permissions, for example <c>read, predict</c>.</summary>
    public required string Permissions { get; init; }

    /// <summary>The models that the token may access.</summary>
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>When the token expires, according to the cluster's clock.</summary>
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>
    /// The number of seconds until the token expires. Use this value instead of <see cref="ExpiresAt"/> if your clock may differ from the
    /// cluster's clock.
    /// </summary>
    public required double ExpiresInSeconds { get; init; }

    /// <summary>
    /// The token's permissions in each project; null if the token has no project permissions. The token's permissions in the default
    /// project are listed in <see cref="Permissions"/>.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Projects { get; init; }
}
