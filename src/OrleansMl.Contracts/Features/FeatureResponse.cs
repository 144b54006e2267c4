using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Contracts.Features;

/// <summary>The feature values that the feature store returned for the requested entities.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureResponse")]
public sealed record FeatureResponse
{
    /// <summary>Identifies the snapshot of the feature store that was read. All values in the response come from this one snapshot.</summary>
    [Id(0)]
    public required long Snapshot { get; init; }

    /// <summary>Descriptions of the returned features, in the order in which they were requested.</summary>
    [Id(1)]
    public required IReadOnlyList<FeatureDescription> Features { get; init; }

    /// <summary>
    /// The feature values as strings, with one row per requested entity. Numbers are written in their shortest form, and dates are written
    /// like <c>2025-03-31</c>. Missing values are null.
    /// </summary>
    [Id(2)]
    public required IReadOnlyList<IReadOnlyList<string?>> Rows { get; init; }
}
