using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Grains.Datasets;

/// <summary>
/// Stores a version's manifest separately, so that the dataset's state stays small. Keyed by version id, such as <c>fashion@1</c>,
/// and called only by the dataset grain.
/// </summary>
[Alias("oml.IDatasetVersionGrain")]
internal interface IDatasetVersionGrain : IGrainWithStringKey
{
    /// <summary>Stores the whole manifest of a pending commit that has no packed one. Idempotent.</summary>
    [Alias("Create")]
    Task CreateAsync(DatasetManifest manifest, CancellationToken cancellationToken);

    /// <summary>Returns the manifest, or null if there is none or it is packed.</summary>
    [Alias("Get")]
    Task<DatasetManifest?> GetAsync(CancellationToken cancellationToken);

    /// <summary>Removes the manifest.</summary>
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);

    /// <summary>Replaces a whole manifest with one that an erasure has rewritten.</summary>
    [Alias("Replace")]
    Task ReplaceAsync(DatasetManifest manifest, CancellationToken cancellationToken);

    /// <summary>Returns the packed manifest, or null if there is none.</summary>
    [Alias("GetPacked")]
    Task<PackedManifest?> GetPackedAsync(CancellationToken cancellationToken);

    /// <summary>Stores the next revision of the packed manifest. Idempotent.</summary>
    [Alias("PutPacked")]
    Task PutPackedAsync(PackedManifest packed, CancellationToken cancellationToken);
}
