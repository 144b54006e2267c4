using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Features;

/// <summary>The name, type and description of one feature in a feature view.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureDescription")]
public sealed record FeatureDescription
{
    /// <summary>The feature's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The feature's data type.</summary>
    [Id(1)]
    public required ColumnKind Kind { get; init; }

    /// <summary>A human-readable description of how the feature is computed; empty if the feature is a column taken directly from the source.</summary>
    [Id(2)]
    public string Text { get; init; } = "";
}
