namespace OrleansMl.Contracts.Features;

/// <summary>What a view's answers are given from.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PublishedFeatures")]
public sealed record PublishedFeatures
{
    /// <summary>The snapshot that it came with; answers name the newest of all views.</summary>
    [Id(0)]
    public required long Snapshot { get; init; }

    /// <summary>The dataset's version, <c>name@version</c>; a topic's newer events count, too.</summary>
    [Id(1)]
    public string Dataset { get; init; } = "";

    /// <summary>When it was published.</summary>
    [Id(2)]
    public DateTimeOffset At { get; init; }

    /// <summary>Keys with values.</summary>
    [Id(3)]
    public long Keys { get; init; }

    /// <summary>Rows that they come from.</summary>
    [Id(4)]
    public long Rows { get; init; }

    /// <summary>Bytes on disk.</summary>
    [Id(5)]
    public long Bytes { get; init; }

    /// <summary>The newest row's moment; null: there is none.</summary>
    [Id(6)]
    public DateTimeOffset? Newest { get; init; }

    /// <summary>Since when nothing new came for longer than the view says it may; null: it is fresh, or doesn't say.</summary>
    [Id(7)]
    public DateTimeOffset? StaleSince { get; init; }

    /// <summary>Why the newest data couldn't be published; null: it was.</summary>
    [Id(8)]
    public string? Error { get; init; }

    /// <summary>Rows and values of <see cref="Dataset"/> that the view could not use or treats specially; null: there are none.</summary>
    [Id(9)]
    public IReadOnlyList<FeatureViewNote>? Notes { get; init; }
}
