using System.Collections.Frozen;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>The permissions of an authenticated caller, whether it presented a key, an identity provider's token or a cluster token. Immutable.</summary>
public sealed class AccessGrant
{
    /// <summary>The project name that stands for all present and future projects.</summary>
    public const string AllProjects = "*";

    private readonly FrozenDictionary<string, Permission> _projects;

    /// <summary>Creates a grant.</summary>
    /// <param name="name">The caller's name in histories and the audit log.</param>
    /// <param name="unqualified">The permissions of its roles without a project.</param>
    /// <param name="models">The models that it is limited to.</param>
    /// <param name="projects">Its permissions by project.</param>
    public AccessGrant(
        string name,
        Permission unqualified,
        ModelPatterns models,
        IReadOnlyDictionary<string, Permission>? projects = null
    )
    {
        Name = name;
        Unqualified = RolePermissions.WithImplied(unqualified);
        Models = models;
        _projects = projects?.ToFrozenDictionary(
            project => project.Key,
            project => RolePermissions.WithImplied(project.Value),
            StringComparer.Ordinal
        )
            ?? FrozenDictionary<string, Permission>.Empty;
        Everywhere = Unqualified.HasFlag(Permission.Administer)
            ? Unqualified
            : _projects.GetValueOrDefault(AllProjects);
        Anywhere = _projects.Values.Aggregate(Unqualified, (all, one) => all | one);
    }

    /// <summary>The caller's name in histories and the audit log.</summary>
    public string Name { get; }

    /// <summary>
    /// The identities that the caller acts under in addition to its name: a user's ID at the identity provider, or the initiators of the
    /// task whose code is calling. They grant nothing, and only keep people from approving their own proposals. Null if there are none.
    /// </summary>
    public IReadOnlyList<string>? OtherIdentities { get; init; }

    /// <summary>The models that the caller is limited to, in any project.</summary>
    public ModelPatterns Models { get; }

    /// <summary>The permissions of roles without a project. They apply to the default project, and an administrator's to all projects.</summary>
    public Permission Unqualified { get; }

    /// <summary>The permissions of roles with a project.</summary>
    public FrozenDictionary<string, Permission> Projects => _projects;

    /// <summary>The permissions that the caller has in every project.</summary>
    public Permission Everywhere { get; }

    /// <summary>The permissions that the caller has in at least one project.</summary>
    public Permission Anywhere { get; }

    /// <summary>Creates a grant from <see cref="RoleText">role names</see>. Strings that are not roles grant nothing.</summary>
    public static AccessGrant FromRoles(
        string name,
        IEnumerable<string> roles,
        ModelPatterns models,
        IReadOnlyList<string>? otherIdentities = null
    )
    {
        ArgumentNullException.ThrowIfNull(roles);
        var unqualified = Permission.None;
        Dictionary<string, Permission> projects = [];
        foreach (var text in roles)
        {
            if (!RoleText.TryParse(text, out var project, out var role))
                continue;
            if (project is null)
                unqualified |= RolePermissions.Of(role);
            else
                projects[project] = projects.GetValueOrDefault(project) | RolePermissions.Of(role);
        }
        return new AccessGrant(name, unqualified, models, projects)
        {
            OtherIdentities = otherIdentities,
        };
    }

    /// <summary>Creates the grant of a stored key.</summary>
    public static AccessGrant Of(ApiKeySnapshot key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return FromRoles(key.Name, RoleText.Of(key), new ModelPatterns(key.Models));
    }

    /// <summary>Returns the caller's permissions in a project.</summary>
    public Permission In(string project) =>
        Everywhere
        | (_projects.TryGetValue(project, out var granted) ? granted : Permission.None)
        | (project == ProjectSnapshot.DefaultName ? Unqualified : Permission.None);

    /// <summary>Checks whether the caller has one of the permissions in a project.</summary>
    public bool Has(Permission any, string project) => (In(project) & any) != Permission.None;

    /// <summary>Checks whether the caller has one of the permissions in every project.</summary>
    public bool HasEverywhere(Permission any) => (Everywhere & any) != Permission.None;

    /// <summary>Returns the projects that the caller's roles name and in which it has one of the permissions. See also <see cref="Everywhere"/>.</summary>
    public IEnumerable<string> ProjectsWith(Permission any) =>
        _projects
            .Keys.Append(ProjectSnapshot.DefaultName)
            .Distinct()
            .Where(project => project != AllProjects && Has(any, project))
            .Order(StringComparer.Ordinal);
}
