namespace OrleansMl.Contracts.Features;

/// <summary>The precomputed feature values that a feature view serves.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PublishedFeatures")]
public sealed record PublishedFeatures
{
    /// <summary>
    /// The feature store's snapshot number when this data was published. The number increases whenever any feature view is published, so a later read may report a higher number.
    /// </summary>
    [Id(0)]
    public required long Snapshot { get; init; }

    /// <summary>
    /// The dataset version from which the features were computed, as <c>name@version</c>. If the feature view reads from an event topic, the features also reflect events that are newer than this dataset version.
    /// </summary>
    [Id(1)]
    public string Dataset { get; init; } = "";

    /// <summary>When the data was published.</summary>
    [Id(2)]
    public DateTimeOffset At { get; init; }

    /// <summary>The number of entity keys with values.</summary>
    [Id(3)]
    public long Keys { get; init; }

    /// <summary>The number of source rows.</summary>
    [Id(4)]
    public long Rows { get; init; }

    /// <summary>The size of the published data on disk, in bytes.</summary>
    [Id(5)]
    public long Bytes { get; init; }

    /// <summary>The timestamp of the newest source row; null if no row has a timestamp.</summary>
    [Id(6)]
    public DateTimeOffset? Newest { get; init; }

    /// <summary>
    /// The time at which the feature view became stale, because no new data arrived within its <c>stale_after</c> period. Null if the view
    /// is fresh or does not set <c>stale_after</c>.
    /// </summary>
    [Id(7)]
    public DateTimeOffset? StaleSince { get; init; }

    /// <summary>The error that prevented the latest data from being published; null if publishing succeeded.</summary>
    [Id(8)]
    public string? Error { get; init; }

    /// <summary>
    /// Notes on rows and values of <see cref="Dataset"/> that were skipped, unreadable, corrected or duplicated. Null if there is nothing
    /// to report.
    /// </summary>
    [Id(9)]
    public IReadOnlyList<FeatureViewNote>? Notes { get; init; }
}
