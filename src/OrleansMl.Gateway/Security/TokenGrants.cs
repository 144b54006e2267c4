using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Security.Projects;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Security;

/// <summary>Derives the permissions of a cluster token, which never exceed those of its requester.</summary>
internal static class TokenGrants
{
    /// <summary>Restricts a caller's permissions to the requested project and roles. The roles apply in each project in which the caller has them.</summary>
    /// <exception cref="RequestException">The request is invalid (400), or the caller has the roles in no requested project (403).</exception>
    public static AccessGrant Narrow(
        AccessGrant caller,
        ClusterTokenRequest request,
        IProjects projects
    )
    {
        var wanted = Requested(request.Roles);
        var unqualified = Permission.None;
        Dictionary<string, Permission> byProject = [];
        if (request.Project is { } only)
        {
            if (caller.In(only) != Permission.None && !projects.Exists(only))
                throw ProjectChanges.NotFound(only);
            Add(only, caller.In(only));
        }
        else
        {
            unqualified = Keep(caller.Unqualified);
            foreach (var project in caller.Projects.Keys)
                Add(project, caller.In(project));

            // A cluster administrator's token with a lesser role has that role in all projects.
            if (projects.Any && !unqualified.HasFlag(Permission.Administer))
                Add(AccessGrant.AllProjects, caller.Everywhere);
        }

        var grant = new AccessGrant(caller.Name, unqualified, caller.Models, byProject);
        if (grant.Anywhere != Permission.None)
            return grant;

        var held = request.Project is null ? caller.Anywhere : caller.In(request.Project);
        var where = request.Project is null ? "" : $" in project '{request.Project}'";
        throw RequestException.InsufficientScope(
            $"'{caller.Name}' has the permissions [{Text(held)}]{where} and cannot request a token{(wanted is { } more ? $" with the permissions [{Text(more)}]" : "")}."
        );

        Permission Keep(Permission available) =>
            available.HasFlag(wanted ?? available) ? wanted ?? available : Permission.None;

        void Add(string project, Permission available)
        {
            if (Keep(available) is not Permission.None and var kept)
                byProject[project] = kept;
        }
    }

    private static Permission? Requested(IReadOnlyList<AccessRole>? roles)
    {
        if (roles is null)
            return null;
        return roles.Count > 0 && roles.All(Enum.IsDefined)
            ? RolePermissions.Of(roles)
            : throw RequestException.Invalid(
                $"roles: expected one or more of {string.Join(", ", Enum.GetNames<AccessRole>()).ToLowerInvariant()}, got '{string.Join(", ", roles)}'."
            );
    }

    private static string Text(Permission permissions) => permissions.ToString().ToLowerInvariant();
}
