namespace OrleansMl.Contracts.Trust;

/// <summary>
/// Gives another project read-only access to one resource. If the resource is a model, the other project may also request predictions.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ProjectShare")]
public sealed record ProjectShare
{
    /// <summary>The kind of shared resource: a dataset, feature view, labeling definition, model or event topic.</summary>
    [Id(0)]
    public required ResourceKind Kind { get; init; }

    /// <summary>The resource's full name, without a version.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The project that may read the resource.</summary>
    [Id(2)]
    public required string With { get; init; }
}
