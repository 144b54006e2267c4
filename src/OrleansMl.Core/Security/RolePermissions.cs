using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>The single mapping from roles to permissions.</summary>
public static class RolePermissions
{
    /// <summary>Every permission.</summary>
    public const Permission All =
        Permission.Read
        | Permission.Predict
        | Permission.Train
        | Permission.Operate
        | Permission.Administer
        | Permission.RunCode
        | Permission.Report;

    /// <summary>The permissions of a role.</summary>
    public static Permission Of(AccessRole role) =>
        role switch
        {
            AccessRole.Reader => Permission.Read,
            AccessRole.Predictor => Permission.Predict,
            AccessRole.Backend => Permission.Predict | Permission.Report,
            AccessRole.Trainer => Of(AccessRole.Backend) | Permission.Read | Permission.Train,
            AccessRole.Operator => Of(AccessRole.Trainer) | Permission.Operate,
            AccessRole.Developer => Of(AccessRole.Trainer) | Permission.RunCode,
            AccessRole.Admin => All,
            // An unknown role from a newer release grants nothing.
            _ => Permission.None,
        };

    /// <summary>The permissions of all roles together.</summary>
    public static Permission Of(IEnumerable<AccessRole> roles)
    {
        ArgumentNullException.ThrowIfNull(roles);
        return roles.Aggregate(Permission.None, (all, role) => all | Of(role));
    }

    /// <summary>Adds the permission that <see cref="Permission.Train"/> includes.</summary>
    public static Permission WithImplied(Permission permissions) =>
        permissions.HasFlag(Permission.Train) ? permissions | Permission.Report : permissions;

    /// <summary>Returns permissions as tokens and tasks store them: without the implied one, whose name the previous release cannot read.</summary>
    public static Permission WithoutImplied(Permission permissions) =>
        permissions.HasFlag(Permission.Train) ? permissions & ~Permission.Report : permissions;

    /// <inheritdoc cref="WithoutImplied(Permission)"/>
    public static IReadOnlyDictionary<string, Permission> WithoutImplied(
        IReadOnlyDictionary<string, Permission> byProject
    ) => byProject.ToDictionary(project => project.Key, project => WithoutImplied(project.Value));

    /// <summary>Returns a phrase such as <c>the role admin</c> or <c>one of the roles operator, admin</c>.</summary>
    public static string DescribeRequired(Permission any)
    {
        var roles = RolesWith(any);
        return roles.Contains(',', StringComparison.Ordinal)
            ? $"one of the roles {roles}"
            : $"the role {roles}";
    }

    /// <summary>The roles that have any of the permissions, for messages.</summary>
    public static string RolesWith(Permission any) =>
        string.Join(
            ", ",
            Enum.GetValues<AccessRole>()
                .Where(role => (Of(role) & any) != Permission.None)
                .OrderBy(role => role is AccessRole.Backend ? AccessRole.Predictor : role)
                .Select(role => role.ToString().ToLowerInvariant())
        );
}
