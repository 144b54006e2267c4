namespace OrleansMl.Grains.Datasets;

/// <summary>
/// Holds the file lists that whole manifests of a dataset share, and takes no new ones. Keyed by the dataset's name, and called only by
/// the version grains.
/// </summary>
[Alias("oml.IDatasetFilesGrain")]
internal interface IDatasetFilesGrain : IGrainWithStringKey
{
    /// <summary>Returns false, so that a silo of the previous release keeps the files in the manifest.</summary>
    [Alias("TryPut")]
    Task<bool> TryPutAsync(int version, DatasetFiles files, CancellationToken cancellationToken);

    /// <summary>Returns a version's files, or null if they are not stored here.</summary>
    [Alias("Get")]
    Task<DatasetFiles?> GetAsync(int version, CancellationToken cancellationToken);

    /// <summary>Removes a version's files. Idempotent.</summary>
    [Alias("Remove")]
    Task RemoveAsync(int version, CancellationToken cancellationToken);
}
