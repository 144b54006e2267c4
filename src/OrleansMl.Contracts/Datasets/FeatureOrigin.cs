namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// The feature in the feature store that supplies a column or model input. A prediction request can send the entity keys instead of the feature's value. The server then looks up the value.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureOrigin")]
public sealed record FeatureOrigin
{
    /// <summary>The feature view and its version, written as <c>name@version</c>.</summary>
    [Id(0)]
    public required string View { get; init; }

    /// <summary>The feature's name in its feature view.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The columns that hold the entity keys, in the order in which the feature view lists its keys.</summary>
    [Id(2)]
    public required IReadOnlyList<string> Keys { get; init; }

    /// <summary>
    /// The column that holds each training row's event time. This property is set only if the feature view is computed from the training rows
    /// themselves. In that case, a row's own label could leak into its features. To prevent the leak, the join reads only events that
    /// happened before the row's event time.
    /// </summary>
    [Id(3)]
    public string? OwnEventTime { get; init; }
}
