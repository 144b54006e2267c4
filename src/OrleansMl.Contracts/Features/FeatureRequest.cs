namespace OrleansMl.Contracts.Features;

/// <summary>A request for the feature values of some entities.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureRequest")]
public sealed record FeatureRequest
{
    /// <summary>The features: <c>view</c> for all features of a view, or <c>view:feature</c>. Either form accepts a version, as in <c>view@2</c>.</summary>
    [Id(0)]
    public required IReadOnlyList<string> Features { get; init; }

    /// <summary>The entities, each as a map from key name to key value.</summary>
    [Id(1)]
    public required IReadOnlyList<IReadOnlyDictionary<string, string>> Rows { get; init; }

    /// <summary>The point in time at which to read the values; null for the current time.</summary>
    [Id(2)]
    public DateTimeOffset? At { get; init; }
}
