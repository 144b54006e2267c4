using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Features;

/// <summary>The feature values of some entities.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureResponse")]
public sealed record FeatureResponse
{
    /// <summary>The feature store snapshot from which all values were read.</summary>
    [Id(0)]
    public required long Snapshot { get; init; }

    /// <summary>The features, in request order.</summary>
    [Id(1)]
    public required IReadOnlyList<FeatureDescription> Features { get; init; }

    /// <summary>The values, one row per requested entity: numbers in their shortest form, dates as <c>2025-03-31</c>, missing values as null.</summary>
    [Id(2)]
    public required IReadOnlyList<IReadOnlyList<string?>> Rows { get; init; }
}
