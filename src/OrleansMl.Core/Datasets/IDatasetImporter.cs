namespace OrleansMl.Core.Datasets;

/// <summary>Turns files into shards, a schema and statistics. Implemented by OrleansMl.Data.</summary>
public interface IDatasetImporter
{
    /// <summary>
    /// Streams the sources into shards in the artifact store and returns the data to commit. The implementation runs this CPU-bound work on a
    /// dedicated thread.
    /// </summary>
    /// <exception cref="Contracts.InvalidInputException">A source is malformed. The message gives the file, the location, and the expected and actual values.</exception>
    Task<DatasetImportResult> ImportAsync(
        DatasetImportRequest request,
        IProgress<DatasetImportProgress>? progress,
        CancellationToken cancellationToken
    );
}
