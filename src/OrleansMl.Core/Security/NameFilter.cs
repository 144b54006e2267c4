using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>The names that a caller may see, in a form that a database query can apply.</summary>
/// <param name="Projects">The projects whose names are included; may contain the default project.</param>
/// <param name="Prefixed">All projects except the default project, which owns the names that have none of these prefixes.</param>
/// <param name="Shared">Single names that are included whatever their project, with their versions.</param>
public sealed record NameFilter(
    IReadOnlySet<string> Projects,
    IReadOnlySet<string> Prefixed,
    IReadOnlySet<string> Shared
)
{
    /// <summary>Creates a filter for the names that some projects own.</summary>
    public static NameFilter OwnedBy(IProjects projects, params IEnumerable<string> owners)
    {
        ArgumentNullException.ThrowIfNull(projects);
        return new(
            owners.ToHashSet(),
            projects.Names.Where(name => name != ProjectSnapshot.DefaultName).ToHashSet(),
            new HashSet<string>()
        );
    }

    /// <summary>Checks whether a name is included. It may end in <c>@version</c>.</summary>
    public bool Includes(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var prefix = name[..Math.Max(0, name.IndexOf('.', StringComparison.Ordinal))];
        var owner = Prefixed.Contains(prefix) ? prefix : ProjectSnapshot.DefaultName;
        return Projects.Contains(owner)
            || Shared.Contains(ProjectTable.WithoutVersion(name).ToString());
    }
}
