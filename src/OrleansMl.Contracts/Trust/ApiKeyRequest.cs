using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to create an API key.</summary>
public sealed record ApiKeyRequest
{
    /// <summary>The key's name: 1 to 100 lower-case letters, digits, <c>.</c>, <c>_</c>, <c>-</c>; unique among active keys.</summary>
    public required string Name { get; init; }

    /// <summary>Its roles in the default project, where <c>admin</c> makes it a cluster administrator. May be empty if <see cref="ProjectRoles"/> has a role.</summary>
    public required IReadOnlyList<AccessRole> Roles { get; init; }

    /// <summary>The models that the key may access; <c>*</c> matches any characters. Default: all.</summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>When it expires. Default: never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The key's usage limits. Default: the cluster's default.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>An idempotency key chosen by the caller: a repeated request creates no second key, and its response has no secret.</summary>
    public string? CommandId { get; init; }

    /// <summary>Its roles by project, where <c>*</c> stands for all projects. Default: none.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<AccessRole>>? ProjectRoles { get; init; }
}
