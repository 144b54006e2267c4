namespace OrleansMl.Contracts.Trust;

/// <summary>Read-only access to one resource for another project. A shared model can also be called.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectShare")]
public sealed record ProjectShare
{
    /// <summary>The resource's kind: a dataset, feature view, model or topic.</summary>
    [Id(0)]
    public required ResourceKind Kind { get; init; }

    /// <summary>The resource's full name, without a version.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The project that may read the resource.</summary>
    [Id(2)]
    public required string With { get; init; }
}
