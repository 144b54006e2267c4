using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>A resource as retention policies and projects see it.</summary>
/// <param name="Resource">The resource.</param>
/// <param name="CreatedAt">When it was created.</param>
/// <param name="Series">The name of the series whose last entries a policy keeps; null if the resource never expires.</param>
/// <param name="Scope">The resource whose policy applies before the project's.</param>
internal sealed record ListedResource(
    ResourceRef Resource,
    DateTimeOffset CreatedAt,
    string? Series = null,
    ResourceRef? Scope = null
)
{
    /// <summary>Whether the resource is a mere by-product, which does not keep its project from being deleted.</summary>
    public bool IsLeftover { get; init; }
}
