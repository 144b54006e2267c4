using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security.Tasks;

/// <summary>The caller on whose behalf code runs. The request context, messages and grain state carry it as a JSON string.</summary>
/// <param name="Name">The caller's name.</param>
/// <param name="Permissions">The permissions of its roles without a project.</param>
/// <param name="Projects">Its permissions by project.</param>
/// <param name="Models">The models that it is limited to.</param>
/// <param name="ApiKey">The ID of its stored key; null for other credentials.</param>
public sealed record TaskOwner(
    string Name,
    Permission Permissions,
    IReadOnlyDictionary<string, Permission> Projects,
    IReadOnlyList<string> Models,
    string? ApiKey
)
{
    /// <summary>The caller of a silo that requires no credentials.</summary>
    public static TaskOwner Local { get; } =
        Of(new AccessGrant("local", RolePermissions.All, ModelPatterns.Any), apiKey: null);

    /// <inheritdoc cref="AccessGrant.OtherIdentities"/>
    public IReadOnlyList<string>? OtherIdentities { get; init; }

    /// <summary>Describes an authenticated caller.</summary>
    public static TaskOwner Of(AccessGrant grant, string? apiKey)
    {
        ArgumentNullException.ThrowIfNull(grant);
        return new(
            grant.Name,
            RolePermissions.WithoutImplied(grant.Unqualified),
            RolePermissions.WithoutImplied(grant.Projects),
            grant.Models.Patterns,
            apiKey
        )
        {
            OtherIdentities = grant.OtherIdentities,
        };
    }

    /// <summary>Parses the output of <see cref="ToJson"/>.</summary>
    public static TaskOwner FromJson(string json) =>
        JsonSerializer.Deserialize<TaskOwner>(json, ContractsJson.Options)!;

    /// <summary>Writes the owner as JSON.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, ContractsJson.Options);

    /// <summary>Returns the owner's own permissions.</summary>
    public AccessGrant ToGrant() =>
        new(Name, Permissions, new ModelPatterns(Models), Projects)
        {
            OtherIdentities = OtherIdentities,
        };

    /// <summary>
    /// Returns the permissions of the owner's code: the owner's in the task's project, except those with which code could outlive its
    /// task by creating keys or starting more code.
    /// </summary>
    public AccessGrant ToCodeGrant(string project)
    {
        var permissions = ToGrant().In(project) & ~(Permission.Administer | Permission.RunCode);
        var models = new ModelPatterns(Models);
        return project == ProjectSnapshot.DefaultName
            ? new AccessGrant(Name, permissions, models) { OtherIdentities = OtherIdentities }
            : new AccessGrant(
                Name,
                Permission.None,
                models,
                new Dictionary<string, Permission> { [project] = permissions }
            )
            {
                OtherIdentities = OtherIdentities,
            };
    }

    /// <summary>Returns the owner's stored key, or null if the owner used other credentials.</summary>
    /// <exception cref="AccessRefusedException">The key was revoked or has expired.</exception>
    /// <exception cref="UnavailableException">This silo cannot read the keys.</exception>
    public KeyRingEntry? RequireValidKey(KeyRing keys, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(keys);
        if (ApiKey is null)
            return null;
        if (keys.IsStale)
            throw new UnavailableException(
                $"This silo cannot read the cluster's API keys, so it cannot verify the key '{Name}'. Try again."
            );

        var entry = keys.FindById(ApiKey);
        if (entry is null || entry.Key.RevokedAt is not null || entry.Key.ExpiresAt <= now)
            throw new AccessRefusedException(
                $"The code was submitted with the API key '{Name}' ({ApiKey}), which was revoked or has expired. Submit the task again with a valid key. If the task belongs to a flow, run 'oml flow create' again with a valid key."
            );
        return entry;
    }
}
