using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>
/// Decides whether a caller may perform an operation. HTTP, gRPC, the console and grain calls all use this class. Decisions depend
/// on names only, so a denial never reveals whether a resource exists. An allowed call does not allocate.
/// </summary>
public sealed class AccessPolicy(IProjects projects)
{
    private const Permission Shareable = Permission.Read | Permission.Predict;

    /// <summary>Returns the reason why a caller may not start an operation, or null if it may.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="rule">The operation's rule.</param>
    /// <param name="name">The resource's name, for <see cref="AccessTarget.Resource"/>.</param>
    /// <exception cref="UnavailableException">The decision depends on projects, and this silo's copy is out of date.</exception>
    public string? Denial(AccessGrant caller, in AccessRule rule, ReadOnlySpan<char> name)
    {
        ArgumentNullException.ThrowIfNull(caller);
        if (rule.Any == Permission.None)
            return "This operation has no access rule, so it is denied to all callers.";
        if ((caller.Anywhere & rule.Any) == Permission.None)
            return $"'{caller.Name}' is not allowed to perform this operation. It requires {RolePermissions.DescribeRequired(rule.Any)}.";

        var denial = rule.Target switch
        {
            AccessTarget.Resource => Denial(caller, rule.Any, rule.Kind, name, rule.OwnerOnly),
            AccessTarget.Cluster => ClusterDenial(caller, rule.Any),
            _ => null,
        };
        return denial
            ?? rule.Models switch
            {
                ClientScope.Key => ModelDenial(caller, ProjectTable.WithoutVersion(name)),
                ClientScope.All when !caller.Models.All =>
                    $"'{caller.Name}' is limited to the models {caller.Models}, but this operation requires access to all models.",
                _ => null,
            };
    }

    /// <summary>Returns the reason why a caller's roles do not cover a resource, or null if they do.</summary>
    /// <exception cref="UnavailableException">The decision depends on projects, and this silo's copy is out of date.</exception>
    public string? Denial(
        AccessGrant caller,
        Permission any,
        ResourceKind kind,
        ReadOnlySpan<char> name,
        bool ownerOnly = false
    ) => Allows(caller, any, kind, name, ownerOnly) ? null : Explain(caller, any, kind, name);

    /// <summary>Checks whether a caller has one of the permissions in the resource's project, or in a project that it is shared with.</summary>
    /// <exception cref="UnavailableException">The decision depends on projects, and this silo's copy is out of date.</exception>
    public bool Allows(
        AccessGrant caller,
        Permission any,
        ResourceKind kind,
        ReadOnlySpan<char> name,
        bool ownerOnly = false
    )
    {
        ArgumentNullException.ThrowIfNull(caller);
        if (caller.HasEverywhere(any))
            return true;

        // A name without a dot belongs to the default project, whichever projects exist.
        if (!name.Contains('.') && caller.Has(any, ProjectSnapshot.DefaultName))
            return true;

        RequireCurrent();
        return caller.Has(any, projects.OwnerOf(name))
            || (!ownerOnly && IsShared(caller, any & Shareable, kind, name));
    }

    /// <summary>Returns the reason why a caller that is limited to some models may not use a model, or null if it may.</summary>
    public static string? ModelDenial(AccessGrant caller, ReadOnlySpan<char> model)
    {
        ArgumentNullException.ThrowIfNull(caller);
        return caller.Models.Permit(model)
            ? null
            : $"'{caller.Name}' is not allowed to use model '{model}', only {caller.Models}. Ask an administrator for a key with access to that model.";
    }

    /// <summary>Returns the reason why a caller's roles do not cover a project, or null if they do.</summary>
    public static string? ProjectDenial(AccessGrant caller, Permission any, string project)
    {
        ArgumentNullException.ThrowIfNull(caller);
        return caller.Has(any, project)
            ? null
            : $"'{caller.Name}' is not allowed to perform this operation in project '{project}'. It requires {RolePermissions.DescribeRequired(any)} in that project.";
    }

    /// <summary>Checks whether a caller administers every project in which a key has a role.</summary>
    public static bool MayManage(AccessGrant caller, AccessGrant key)
    {
        ArgumentNullException.ThrowIfNull(caller);
        ArgumentNullException.ThrowIfNull(key);
        return caller.HasEverywhere(Permission.Administer)
            || (
                key.Everywhere == Permission.None
                && key.ProjectsWith(RolePermissions.All)
                    .All(project => caller.Has(Permission.Administer, project))
            );
    }

    /// <summary>Returns the names for which a caller has one of the permissions; null if that is every name.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="any">The permissions.</param>
    /// <param name="kind">The kind of resource whose shares are included; null includes no shares.</param>
    /// <exception cref="UnavailableException">This silo's copy of the projects is out of date.</exception>
    public NameFilter? Visible(AccessGrant caller, Permission any, ResourceKind? kind)
    {
        if (CoversCluster(caller, any))
            return null;

        var shared = caller
            .ProjectsWith(any & Shareable)
            .SelectMany(projects.SharedWith)
            .Where(share => share.Kind == kind)
            .Select(share => share.Name);
        return NameFilter.OwnedBy(projects, caller.ProjectsWith(any).Where(projects.Exists)) with
        {
            Shared = shared.ToHashSet(),
        };
    }

    /// <summary>Checks whether a caller has one of the permissions for everything in the cluster.</summary>
    /// <exception cref="UnavailableException">This silo's copy of the projects is out of date.</exception>
    public bool CoversCluster(AccessGrant caller, Permission any)
    {
        ArgumentNullException.ThrowIfNull(caller);
        if (caller.HasEverywhere(any))
            return true;

        RequireCurrent();
        return !projects.Any && (caller.Unqualified & any) != Permission.None;
    }

    private string? ClusterDenial(AccessGrant caller, Permission any) =>
        CoversCluster(caller, any)
            ? null
            : $"'{caller.Name}' is not allowed to perform this operation, which concerns the whole cluster. It requires {RolePermissions.DescribeRequired(any)} in all projects.";

    private bool IsShared(
        AccessGrant caller,
        Permission any,
        ResourceKind kind,
        ReadOnlySpan<char> name
    )
    {
        if (
            caller.Has(any, ProjectSnapshot.DefaultName)
            && projects.MayRead(ProjectSnapshot.DefaultName, kind, name)
        )
            return true;

        foreach (var (project, granted) in caller.Projects)
        {
            if ((granted & any) != Permission.None && projects.MayRead(project, kind, name))
                return true;
        }
        return false;
    }

    private string Explain(
        AccessGrant caller,
        Permission any,
        ResourceKind kind,
        ReadOnlySpan<char> name
    )
    {
        var owner = projects.OwnerOf(name);
        var denial =
            $"'{caller.Name}' is not allowed to perform this operation on {kind.Noun()} '{name}'. It requires {RolePermissions.DescribeRequired(any)} in project '{owner}'.";
        if (IsShared(caller, Shareable, kind, name))
            return $"{denial} The resource is shared with your project, but only for reading and predictions.";

        var own = caller.ProjectsWith(any).FirstOrDefault(projects.Exists);
        return owner == ProjectSnapshot.DefaultName && own is not null
            ? $"{denial} Names in project '{own}' begin with '{own}.': use '{own}.{name}'."
            : denial;
    }

    private void RequireCurrent()
    {
        if (!projects.IsCurrent)
            throw new UnavailableException(
                "This silo cannot read the cluster's projects, so it cannot verify the caller's access. Try again, or use another silo."
            );
    }
}
