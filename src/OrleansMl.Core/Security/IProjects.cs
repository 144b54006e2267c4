using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>The cluster's projects, in memory. A name such as <c>shop.orders</c> belongs to the project <c>shop</c> if that exists, and any other name to the default project.</summary>
public interface IProjects
{
    /// <summary>Whether a project other than the default project exists.</summary>
    bool Any { get; }

    /// <summary>Whether this copy is recent enough to base access decisions on.</summary>
    bool IsCurrent { get; }

    /// <summary>The names of all projects, beginning with the default project.</summary>
    IReadOnlyList<string> Names { get; }

    /// <summary>Checks whether a project exists.</summary>
    bool Exists(string project);

    /// <summary>Returns the project that owns a resource or task. Does not allocate.</summary>
    string OwnerOf(ReadOnlySpan<char> name);

    /// <summary>Checks whether a resource belongs to a project or is shared with it. The name may end in <c>@version</c>. Does not allocate.</summary>
    bool MayRead(string project, ResourceKind kind, ReadOnlySpan<char> name);

    /// <summary>Returns the resources that other projects share with a project.</summary>
    IReadOnlyList<ProjectShare> SharedWith(string project);

    /// <summary>Returns a project's quotas; unlimited for an unknown project.</summary>
    ProjectQuotas QuotasOf(string project);

    /// <summary>Adds a project's prefix to an ID, unless the ID has it already or the project is the default project.</summary>
    string Qualify(string project, string id);
}
