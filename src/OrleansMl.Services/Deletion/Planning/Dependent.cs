using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Something that depends on a resource. It does not count if it is deleted too.</summary>
internal sealed record Dependent(
    string Description,
    ResourceRef? Resource = null,
    bool IsBlocking = true
)
{
    public Dependent(ResourceRef resource)
        : this($"{resource}", resource) { }

    /// <summary>Whether retention policies keep the resource for this dependent, even if it does not block a deletion.</summary>
    public bool Retains { get; init; }

    public static Dependent Of(string kind, string name) => new(new ResourceRef(kind, name));

    /// <summary>Describes the dependent by its kind and project alone.</summary>
    public string Anonymize(IProjects projects) =>
        $"a {Resource!.Kind.Replace('-', ' ')} of project '{Resource.ProjectIn(projects)}'";
}
