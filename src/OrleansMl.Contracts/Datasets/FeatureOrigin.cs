namespace OrleansMl.Contracts.Datasets;

/// <summary>The feature that supplies a column or model input. A prediction request may omit the value and send the entity keys instead.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureOrigin")]
public sealed record FeatureOrigin
{
    /// <summary>The feature view's version, <c>name@version</c>.</summary>
    [Id(0)]
    public required string View { get; init; }

    /// <summary>The feature's name in the view.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The columns that hold the view's entity keys, in the view's key order.</summary>
    [Id(2)]
    public required IReadOnlyList<string> Keys { get; init; }

    /// <summary>
    /// The column with each training row's event time, if the feature view is computed from the training rows; otherwise null.
    /// When this column is set, point-in-time joins read only earlier events, so that no feature contains the row's own label.
    /// </summary>
    [Id(3)]
    public string? OwnEventTime { get; init; }
}
