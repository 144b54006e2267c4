using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to create an API key.</summary>
public sealed record ApiKeyRequest
{
    /// <summary>The key's name: 1 to 100 lower-case letters, digits, <c>.</c>, <c>_</c>, <c>-</c>; unique among active keys.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The key's roles in the default project. A key with the role <c>admin</c> in this list is a cluster administrator. The list may be
    /// empty if <see cref="ProjectRoles"/> has a role.
    /// </summary>
    public required IReadOnlyList<AccessRole> Roles { get; init; }

    /// <summary>The models that the key may access; <c>*</c> matches any characters. Default: all.</summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>When it expires. Default: never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The key's usage limits. If omitted, the cluster's default limits apply.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>An idempotency key chosen by the caller: a repeated request creates no second key, and its response has no secret.</summary>
    public string? CommandId { get; init; }

    /// <summary>The key's roles by project, where <c>*</c> stands for all projects. Default: none.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<AccessRole>>? ProjectRoles { get; init; }
}
