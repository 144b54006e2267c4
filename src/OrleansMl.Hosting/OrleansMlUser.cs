using OrleansMl.Core.Security;

namespace OrleansMl.Hosting;

/// <summary>A user of your application, with roles in OrleansMl.</summary>
public sealed class OrleansMlUser
{
    private const int MaxNameLength = 200;

    /// <summary>Creates a user.</summary>
    /// <param name="name">A unique name. The audit log and approvals know the user as <c>app/NAME</c>.</param>
    /// <param name="roles">Roles as in API keys: <c>admin</c>, or a project and a role, such as <c>shop:trainer</c>.</param>
    /// <exception cref="ArgumentException">The name or a role is invalid.</exception>
    public OrleansMlUser(string name, params IReadOnlyList<string> roles)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(roles);
        if (name.Length > MaxNameLength || name.Any(char.IsControl))
            throw new ArgumentException(
                $"Expected a name of at most {MaxNameLength} characters without control characters.",
                nameof(name)
            );
        foreach (var role in roles.Where(role => !RoleText.TryParse(role, out _, out _)))
            throw new ArgumentException(
                $"Expected {RoleText.Expected}, got '{role}'.",
                nameof(roles)
            );

        Name = name;
        Roles = [.. roles];
    }

    /// <summary>The user's unique name.</summary>
    public string Name { get; }

    /// <summary>The user's roles.</summary>
    public IReadOnlyList<string> Roles { get; }
}
