using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>
/// Enforces the boundary between projects: a task or stored definition writes only its own project's resources, and reads only
/// those or resources shared with its project. The rule depends on names alone, so a denial does not reveal whether a resource exists.
/// </summary>
public static class ProjectBoundaryExtensions
{
    /// <summary>Returns whether a task or definition of a project may use a resource.</summary>
    public static bool Permits(this IProjects projects, string project, ResourceUse use) =>
        use.Access is ResourceAccess.Read
            ? projects.MayRead(project, use.Kind, use.Name)
            : projects.OwnerOf(use.Name) == project;

    /// <summary>Throws unless a task or definition may use the resources. Without projects, the uses are not enumerated.</summary>
    /// <param name="projects">The cluster's projects.</param>
    /// <param name="user">The ID of the task or the name of the definition, which determines its project.</param>
    /// <param name="uses">The resources.</param>
    /// <exception cref="AccessRefusedException">A resource is outside the project.</exception>
    public static void Require(
        this IProjects projects,
        string user,
        params IEnumerable<ResourceUse> uses
    )
    {
        if (!projects.Any)
            return;

        var project = projects.OwnerOf(user);
        foreach (var use in uses)
        {
            if (!projects.Permits(project, use))
                throw new AccessRefusedException(projects.DescribeDenial(user, project, use));
        }
    }

    /// <summary>Rejects a flow or task that has a project's name: the IDs of its children, <c>NAME.…</c>, would belong to that project.</summary>
    /// <exception cref="InvalidInputException">The name is a project's.</exception>
    public static void RequireNoProjectName(this IProjects projects, string name)
    {
        if (projects.Any && projects.OwnerOf($"{name}.x") != projects.OwnerOf(name))
            throw new InvalidInputException(
                $"'{name}' is the name of a project, so it cannot be used for a flow or task. Choose another name, such as '{name}.main'."
            );
    }

    /// <summary>Qualifies an ID with the project of a resource.</summary>
    public static string QualifyLike(this IProjects projects, string resource, string id) =>
        projects.Qualify(projects.OwnerOf(resource), id);

    /// <summary>
    /// Returns the parts to add to a cache key so that projects never share results. The default project has none.
    /// </summary>
    public static IReadOnlyList<string> CacheScopeOf(this IProjects projects, string name) =>
        projects.OwnerOf(name) is not ProjectSnapshot.DefaultName and var project
            ? [$"project/{project}"]
            : [];

    private static string DescribeDenial(
        this IProjects projects,
        string user,
        string project,
        ResourceUse use
    )
    {
        var owner = projects.OwnerOf(use.Name);
        var subject = $"'{user}' belongs to project '{project}'";
        if (use.IsWrite)
            return $"{subject} and cannot write {use}, which belongs to project '{owner}'. Write to '{projects.Move(use.Name, project)}' instead. Alternatively, rename '{user}' to '{projects.Move(user, owner)}', so that it belongs to project '{owner}'.";

        if (use.Access is ResourceAccess.ReadPrivate)
            return $"{subject} and cannot monitor {use}, which belongs to project '{owner}'. Sharing a resource does not grant access to its monitoring or alerts.";

        return use.Kind is ResourceKind.Flow or ResourceKind.Task
            ? $"{subject} and cannot read {use}, which belongs to project '{owner}'. Flows and tasks cannot be shared; use a dataset or model that they produce."
            : $"{subject} and cannot read {use}, which project '{owner}' does not share with project '{project}'. Ask an administrator of project '{owner}' to share the resource.";
    }

    private static string Move(this IProjects projects, string name, string project)
    {
        var owner = projects.OwnerOf(name);
        return projects.Qualify(
            project,
            owner is ProjectSnapshot.DefaultName ? name : name[(owner.Length + 1)..]
        );
    }
}
