namespace OrleansMl.Contracts.Deletion;

/// <summary>Something that depends on a resource.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ResourceDependent")]
public sealed record ResourceDependent
{
    /// <summary>The dependent, for example <c>alias 'champion' of churn@3</c>.</summary>
    [Id(0)]
    public required string Description { get; init; }

    /// <summary>The dependent resource; null for an alias, a pin or a resource of another project.</summary>
    [Id(1)]
    public ResourceRef? Resource { get; init; }

    /// <summary>Whether the dependent prevents a deletion that is not forced.</summary>
    [Id(2)]
    public bool IsBlocking { get; init; }
}
