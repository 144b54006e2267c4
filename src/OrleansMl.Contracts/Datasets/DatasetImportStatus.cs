using OrleansMl.Contracts.Work;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The state of an import that is queued, is running or has succeeded.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetImportStatus")]
public sealed record DatasetImportStatus
{
    /// <summary>The ID of the background task that runs the import. To cancel the import, call <see cref="IWorkGrain"/> with the task ID.</summary>
    [Id(0)]
    public required string TaskId { get; init; }

    /// <summary>A revision number that increases whenever the import's status changes.</summary>
    [Id(1)]
    public long Revision { get; init; }

    /// <summary>The bytes and rows read so far; null until reading starts.</summary>
    [Id(2)]
    public WorkProgress? Progress { get; init; }

    /// <summary>The new dataset version; null until the import has succeeded.</summary>
    [Id(3)]
    public DatasetManifest? Manifest { get; init; }

    /// <summary>For a sync that has succeeded, the number of rows that it stored.</summary>
    [Id(4)]
    public long NewRows { get; init; }

    /// <summary>The notes and warnings; null until the import has succeeded.</summary>
    [Id(5)]
    public IReadOnlyList<string>? Notes { get; init; }
}
