using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP request to create an API key.</summary>
public sealed record ApiKeyRequest
{
    /// <summary>
    /// The API key's name, which must be unique among active keys. The name has 1 to 100 characters, which may be lower-case letters,
    /// digits, <c>.</c>, <c>_</c> and <c>-</c>.
    /// </summary>
    public required string Name { get; init; }

    /// <summary>
    /// The key's roles in the default project. A key that has the role <c>admin</c> in the default project is a cluster administrator. The
    /// list of roles may be empty if <see cref="ProjectRoles"/> grants at least one role.
    /// </summary>
    public required IReadOnlyList<AccessRole> Roles { get; init; }

    /// <summary>
    /// The names of the models that the key may access, where <c>*</c> is a wildcard for any characters. By default, the key may access all
    /// models.
    /// </summary>
    public IReadOnlyList<string>? Models { get; init; }

    /// <summary>The time at which the API key expires. By default, the key never expires.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The key's usage limits. If the request omits the limits, the cluster's default limits apply.</summary>
    public LimitPolicy? Limits { get; init; }

    /// <summary>
    /// An idempotency key chosen by the caller. A repeated request does not create a second API key. Only the first response contains the
    /// secret.
    /// </summary>
    public string? CommandId { get; init; }

    /// <summary>The key's roles in each project. The project name <c>*</c> means all projects. By default, the key has no project roles.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<AccessRole>>? ProjectRoles { get; init; }
}
