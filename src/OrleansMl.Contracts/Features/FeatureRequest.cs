namespace OrleansMl.Contracts.Features;

/// <summary>A request for the feature values of some entities.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureRequest")]
public sealed record FeatureRequest
{
    /// <summary>
    /// The features to read. Write <c>view</c> for all features of a feature view, or <c>view:feature</c> for one feature. The view's name
    /// may include a version, as in <c>view@2</c>.
    /// </summary>
    [Id(0)]
    public required IReadOnlyList<string> Features { get; init; }

    /// <summary>The entities whose features are read. Each entity is a map from the names of its key columns to their values.</summary>
    [Id(1)]
    public required IReadOnlyList<IReadOnlyDictionary<string, string>> Rows { get; init; }

    /// <summary>The point in time at which to read the feature values. If null, the current time is used.</summary>
    [Id(2)]
    public DateTimeOffset? At { get; init; }
}
