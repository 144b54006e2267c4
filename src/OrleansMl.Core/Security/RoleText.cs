using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>Roles as configuration and claims spell them: <c>trainer</c>, <c>shop:trainer</c>, or <c>*:reader</c> for all projects.</summary>
public static class RoleText
{
    /// <summary>The accepted forms, for error messages.</summary>
    public static string Expected { get; } =
        $"one of {string.Join(", ", Enum.GetValues<AccessRole>().Select(Name))}, optionally prefixed with 'PROJECT:'";

    /// <summary>Parses a role; <paramref name="project"/> is null if the text names none.</summary>
    public static bool TryParse(string? text, out string? project, out AccessRole role)
    {
        var colon = text?.IndexOf(':', StringComparison.Ordinal) ?? -1;
        var name = text?[(colon + 1)..];
        project = colon < 0 ? null : text![..colon];

        // Enum.TryParse also accepts numbers and comma-separated lists.
        return Enum.TryParse(name, ignoreCase: true, out role)
            && name.All(char.IsAsciiLetter)
            && (project is null or AccessGrant.AllProjects || IsProjectName(project));
    }

    /// <summary>Checks whether a string can be the name of a project.</summary>
    public static bool IsProjectName(string? name) =>
        ResourceName.IsValid(name)
        && name.Length <= ProjectSnapshot.MaxNameLength
        && !name.Contains('.', StringComparison.Ordinal);

    /// <summary>Lists all roles of a key.</summary>
    public static IEnumerable<string> Of(ApiKeySnapshot key)
    {
        ArgumentNullException.ThrowIfNull(key);
        var inProjects = key.ProjectRoles?.SelectMany(project =>
            project.Value.Select(role => $"{project.Key}:{Name(role)}")
        );
        return key.Roles.Select(Name).Concat(inProjects ?? []);
    }

    private static string Name(AccessRole role) => role.ToString().ToLowerInvariant();
}
