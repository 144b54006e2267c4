using OrleansMl.Contracts.Work;

namespace OrleansMl.Contracts.Datasets;

/// <summary>The state of an import that is queued, is running or has succeeded.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetImportStatus")]
public sealed record DatasetImportStatus
{
    /// <summary>The ID of the import's task, which <see cref="IWorkGrain"/> can cancel.</summary>
    [Id(0)]
    public required string TaskId { get; init; }

    /// <summary>Increases with every change.</summary>
    [Id(1)]
    public long Revision { get; init; }

    /// <summary>The bytes and rows read so far; null until reading starts.</summary>
    [Id(2)]
    public WorkProgress? Progress { get; init; }

    /// <summary>The new dataset version; null until the import has succeeded.</summary>
    [Id(3)]
    public DatasetManifest? Manifest { get; init; }
}
