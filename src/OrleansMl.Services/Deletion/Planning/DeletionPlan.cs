using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>The resources that one deletion removes, and what depends on them.</summary>
internal sealed class DeletionPlan(ResourceRef root)
{
    private const int MaxListed = 10;

    /// <summary>The resources in the order of deletion, each before its parts.</summary>
    public OrderedDictionary<
        ResourceRef,
        (ResourceDescription Description, ResourceRef? Parent)
    > Items { get; } = [];

    /// <summary>Why belongings are left behind.</summary>
    public HashSet<string> Notes { get; } = [];

    public ResourceRef Root => root;

    public ResourceDescription Description => Items[root].Description;

    /// <summary>Whether retention policies keep the resource although a user may delete it.</summary>
    public bool IsRetained =>
        Description.IsRetained || Description.Dependents.Any(each => each.Retains);

    /// <summary>Checks whether a dependent is left after the deletion.</summary>
    public bool Survives(Dependent dependent) =>
        dependent.Resource is null || !Items.ContainsKey(dependent.Resource);

    /// <summary>Lists the dependents, the blocking ones first. Those of other projects are described only by their project.</summary>
    public List<ResourceDependent> ListDependents(IProjects projects)
    {
        return
        [
            .. Items
                .Values.SelectMany(item => item.Description.Dependents)
                .Where(Survives)
                .OrderByDescending(each => each.IsBlocking)
                .Select(Describe)
                .DistinctBy(each => each.Description),
        ];

        ResourceDependent Describe(Dependent dependent) =>
            dependent.Resource?.ProjectIn(projects) is { } other
            && other != root.ProjectIn(projects)
                ? new()
                {
                    Description = dependent.Anonymize(projects),
                    IsBlocking = dependent.IsBlocking,
                }
                : new()
                {
                    Description = dependent.Description,
                    Resource = dependent.Resource,
                    IsBlocking = dependent.IsBlocking,
                };
    }

    /// <summary>Returns why the deletion must be rejected, or null if it may proceed.</summary>
    public string? FindRejection(bool force, IProjects projects)
    {
        if (
            Items
                .Values.Select(item => item.Description.Obstacle)
                .FirstOrDefault(each => each is not null) is
            { } obstacle
        )
            return obstacle;

        var users = ListDependents(projects)
            .Where(each => each.IsBlocking)
            .Select(each => each.Description)
            .ToList();
        if (force || users.Count == 0)
            return null;

        var cause = root.Kind == DeletionKinds.Project ? "not empty: it has" : "used by";
        var more = users.Count > MaxListed ? $" and {users.Count - MaxListed} more" : "";
        return $"The {root} cannot be deleted because it is {cause} {string.Join(", ", users.Take(MaxListed))}{more}. To delete it anyway, run 'oml {root.Kind} delete {root.Name} --force'.";
    }
}
