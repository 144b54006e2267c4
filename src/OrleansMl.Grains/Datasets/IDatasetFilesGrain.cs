namespace OrleansMl.Grains.Datasets;

/// <summary>
/// Stores the file lists of a dataset's appended versions together, because each repeats almost all of its predecessor's. Keyed by the
/// dataset's name, and called only by the version grains, for manifests in the form of release 0.7.0.
/// </summary>
[Alias("oml.IDatasetFilesGrain")]
internal interface IDatasetFilesGrain : IGrainWithStringKey
{
    /// <summary>Stores or replaces a version's files. Returns false and changes nothing if the state would become too large.</summary>
    [Alias("TryPut")]
    Task<bool> TryPutAsync(int version, DatasetFiles files, CancellationToken cancellationToken);

    /// <summary>Returns a version's files, or null if they are not stored here.</summary>
    [Alias("Get")]
    Task<DatasetFiles?> GetAsync(int version, CancellationToken cancellationToken);

    /// <summary>Removes a version's files. Idempotent.</summary>
    [Alias("Remove")]
    Task RemoveAsync(int version, CancellationToken cancellationToken);
}
