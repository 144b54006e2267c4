namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request for a token that lets an Orleans client call grains. A token never has more permissions than its requester.</summary>
public sealed record ClusterTokenRequest
{
    /// <summary>The requested roles. Default: all of the caller's permissions.</summary>
    public IReadOnlyList<AccessRole>? Roles { get; init; }

    /// <summary>The requested models; <c>*</c> matches any characters. Default: all models that the caller may access.</summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>
    /// The token's lifetime in seconds, at least 30. The default and the maximum are both <c>ClusterTokens:LifetimeSeconds</c>. The new
    /// token never outlives the API key or token that requested it.
    /// </summary>
    public double? LifetimeSeconds { get; init; }

    /// <summary>The only project in which the token has permissions. Default: all of the caller's projects.</summary>
    public string? Project { get; init; }
}
