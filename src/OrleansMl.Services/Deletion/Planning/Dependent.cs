using OrleansMl.Contracts.Deletion;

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
}
