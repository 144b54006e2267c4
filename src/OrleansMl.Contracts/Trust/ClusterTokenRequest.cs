namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request for a token that lets an Orleans client call grains. A token never has more permissions than its requester.</summary>
public sealed record ClusterTokenRequest
{
    /// <summary>The roles that the token should grant. By default, the token has all of the caller's permissions.</summary>
    public IReadOnlyList<AccessRole>? Roles { get; init; }

    /// <summary>
    /// The names of the models that the token may access, where <c>*</c> is a wildcard for any characters. By default, the token may access
    /// the same models as the caller.
    /// </summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>
    /// The token's lifetime in seconds, at least 30. The setting <c>ClusterTokens:LifetimeSeconds</c> is both the default and the maximum
    /// lifetime. The new token expires no later than the credential that you use to request it.
    /// </summary>
    public double? LifetimeSeconds { get; init; }

    /// <summary>The project to which the token's permissions are restricted. By default, the token covers all of the caller's projects.</summary>
    public string? Project { get; init; }
}
