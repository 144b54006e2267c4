namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>The outcome of a sync.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DatasetSyncResult")]
public sealed record DatasetSyncResult
{
    /// <summary>The version that the sync created, or the latest version if nothing was new.</summary>
    [Id(0)]
    public required DatasetManifest Manifest { get; init; }

    /// <summary>The number of rows that the sync stored. If it is 0, a version was created only if files were removed or compacted.</summary>
    [Id(1)]
    public long NewRows { get; init; }

    /// <summary>Notes and warnings, for example about rows that changed or arrived too late.</summary>
    [Id(2)]
    public IReadOnlyList<string> Notes { get; init; } = [];
}
