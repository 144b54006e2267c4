using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Effects;

/// <summary>A change that was made to a resource, or that a dry run considers.</summary>
public abstract record ResourceChange(ResourceRef Resource)
{
    /// <summary>Whether the caller may read a dependent; null for a caller who changes the resource.</summary>
    public Func<ResourceKind, string, bool>? MayRead { get; init; }
}
