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
    public const int CurrentFormat = 1;

    /// <summary>The view's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Its version.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The dataset that its values come from, to look for newer ones; null: they are computed when they are asked for.</summary>
    [Id(2)]
    public string? Dataset { get; init; }

    /// <summary>The topic whose events it gets.</summary>
    [Id(3)]
    public string? Topic { get; init; }

    /// <summary>How long nothing new may come.</summary>
    [Id(4)]
    public TimeSpan? StaleAfter { get; init; }

    /// <summary>Its events by key; null: it is not published yet.</summary>
    [Id(5)]
    public ArtifactId? File { get; init; }

    /// <summary>The dataset's version that these are.</summary>
    [Id(6)]
    public DatasetVersionId? Table { get; init; }

    /// <summary>The first position of each partition that these don't have.</summary>
    [Id(7)]
    public string? Next { get; init; }

    /// <summary>What people are told of it.</summary>
    [Id(8)]
    public PublishedFeatures? Facts { get; init; }

    /// <summary>When it was last tried to publish it.</summary>
    [Id(9)]
    public DateTimeOffset TriedAt { get; init; }

    /// <summary>Whether it names a version of the dataset, which never changes.</summary>
    [Id(10)]
    public bool IsPinned { get; init; }

    /// <summary>The view that it is computed of.</summary>
    [Id(11)]
    public string? Of { get; init; }

    /// <summary>The <see cref="CurrentFormat"/> with which the file was written; 0 for release 0.2.0.</summary>
    [Id(12)]
    public int Format { get; init; }

    /// <summary>When an erasure last had the view published. A change makes silos drop the events that they hold in memory.</summary>
    [Id(13)]
    public DateTimeOffset? ErasedAt { get; init; }

    /// <summary><c>name@version</c>.</summary>
    public string Id => $"{Name}@{Version}";

    /// <summary>Checks whether the view has a file that this release would write the same way.</summary>
    public bool HasCurrentFile() => File is not null && Format >= CurrentFormat;

    /// <summary>Since when nothing new came for longer than it says it may; null: it is fresh, or doesn't say.</summary>
    public DateTimeOffset? StaleSince(DateTimeOffset now) =>
        StaleAfter is { } after && Facts?.Newest + after is { } since && since < now ? since : null;
}
