using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Contracts.Trust;

/// <summary>The metadata of an API key, without its secret.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ApiKeySnapshot")]
public sealed record ApiKeySnapshot
{
    /// <summary>The key's id: the eight characters that follow the prefix <c>oml_</c>.</summary>
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The key's name, which identifies the caller in histories and the audit log.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>
    /// The key's roles in the default project. A key that has the role <see cref="AccessRole.Admin"/> in the default project is a cluster
    /// administrator.
    /// </summary>
    [Id(2)]
    public required IReadOnlyList<AccessRole> Roles { get; init; }

    /// <summary>The names of the models that the key may access, where <c>*</c> is a wildcard for any characters.</summary>
    [Id(3)]
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>When the key was created.</summary>
    [Id(4)]
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>The caller who created the key.</summary>
    [Id(5)]
    public string CreatedBy { get; init; } = "";

    /// <summary>When the key expires; null if the key never expires.</summary>
    [Id(6)]
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>When the key's secret was last rotated.</summary>
    [Id(7)]
    public DateTimeOffset? RotatedAt { get; init; }

    /// <summary>The time until which the key's previous secret remains valid after a rotation.</summary>
    [Id(8)]
    public DateTimeOffset? PreviousUntil { get; init; }

    /// <summary>When the key was revoked; null if it has not been revoked.</summary>
    [Id(9)]
    public DateTimeOffset? RevokedAt { get; init; }

    /// <summary>The key's usage limits. If null, the cluster's default limits apply.</summary>
    [Id(10)]
    public LimitPolicy? Limits { get; init; }

    /// <summary>The key's roles in each project. The project name <c>*</c> means all projects. Null if the key has no project roles.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, IReadOnlyList<AccessRole>>? ProjectRoles { get; init; }
}
