using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;

namespace OrleansMl.Services.Features;

/// <summary>A version of a view in the cluster's snapshot.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PublishedView")]
internal sealed record PublishedView
{
    /// <summary>Is raised when the same rows would give another file, so that older files are written again.</summary>
    public const int CurrentFormat = 2;

    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The source dataset, checked for newer versions. Null if the values are computed on demand.</summary>
    [Id(2)]
    public string? Dataset { get; init; }

    /// <summary>The source topic.</summary>
    [Id(3)]
    public string? Topic { get; init; }

    /// <summary>The time without new data after which the view is stale.</summary>
    [Id(4)]
    public TimeSpan? StaleAfter { get; init; }

    /// <summary>The first file of events indexed by key, or null if unpublished.</summary>
    [Id(5)]
    public ArtifactId? File { get; init; }

    /// <summary>The dataset version that the file was built from.</summary>
    [Id(6)]
    public DatasetVersionId? Table { get; init; }

    /// <summary>The first position in each partition that the file does not contain.</summary>
    [Id(7)]
    public string? Next { get; init; }

    /// <summary>User-facing publication metadata.</summary>
    [Id(8)]
    public PublishedFeatures? Facts { get; init; }

    /// <summary>The time of the last publication attempt.</summary>
    [Id(9)]
    public DateTimeOffset TriedAt { get; init; }

    /// <summary>Whether the view is pinned to an immutable dataset version.</summary>
    [Id(10)]
    public bool IsPinned { get; init; }

    /// <summary>The source view of a derived view.</summary>
    [Id(11)]
    public string? Of { get; init; }

    /// <summary>The <see cref="CurrentFormat"/> with which the file was written.</summary>
    [Id(12)]
    public int Format { get; init; }

    /// <summary>When an erasure last had the view published. A change makes silos drop the events that they hold in memory.</summary>
    [Id(13)]
    public DateTimeOffset? ErasedAt { get; init; }

    /// <summary>The files that follow <see cref="File"/>; null if there are none.</summary>
    [Id(14)]
    public IReadOnlyList<ArtifactId>? LaterFiles { get; init; }

    /// <summary><c>name@version</c>.</summary>
    public string Id => $"{Name}@{Version}";

    /// <summary>Returns all files in order; none if the view is unpublished.</summary>
    public IReadOnlyList<ArtifactId> GetFiles() =>
        File is { } first ? [first, .. LaterFiles ?? []] : [];

    /// <summary>Checks whether the view has a file in the current format.</summary>
    public bool HasCurrentFile() => File is not null && Format >= CurrentFormat;

    /// <summary>Checks whether the file has its keys as the table spells them. It is served until the view is published again.</summary>
    public bool HasExactKeys() => Format < 2;

    /// <summary>Returns when the view became stale, or null if it is fresh or has no staleness limit.</summary>
    public DateTimeOffset? StaleSince(DateTimeOffset now) =>
        StaleAfter is { } after && Facts?.Newest + after is { } since && since < now ? since : null;
}
