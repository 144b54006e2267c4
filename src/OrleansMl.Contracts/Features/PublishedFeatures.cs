namespace OrleansMl.Contracts.Features;

/// <summary>The published data from which a feature view is served.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PublishedFeatures")]
public sealed record PublishedFeatures
{
    /// <summary>The snapshot in which the data was published. Responses report the latest snapshot across all views.</summary>
    [Id(0)]
    public required long Snapshot { get; init; }

    /// <summary>The dataset version, <c>name@version</c>. For a topic, newer events are also included.</summary>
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

    /// <summary>Bytes on disk.</summary>
    [Id(5)]
    public long Bytes { get; init; }

    /// <summary>The timestamp of the latest row; null if there is none.</summary>
    [Id(6)]
    public DateTimeOffset? Newest { get; init; }

    /// <summary>When the view became stale by receiving no new data within its freshness limit; null if it is fresh or has no limit.</summary>
    [Id(7)]
    public DateTimeOffset? StaleSince { get; init; }

    /// <summary>The error that prevented the latest data from being published; null if it was published.</summary>
    [Id(8)]
    public string? Error { get; init; }

    /// <summary>Rows and values of <see cref="Dataset"/> that the view could not use or treats specially; null: there are none.</summary>
    [Id(9)]
    public IReadOnlyList<FeatureViewNote>? Notes { get; init; }
}
