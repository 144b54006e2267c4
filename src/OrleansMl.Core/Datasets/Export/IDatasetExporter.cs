using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Export;

/// <summary>Streams a dataset version as one file, in bounded memory. Implemented by OrleansMl.Data.</summary>
public interface IDatasetExporter
{
    /// <summary>Returns the file in chunks. A chunk is valid until the next one is requested.</summary>
    /// <exception cref="Contracts.InvalidInputException">The options do not fit the dataset; thrown before the first chunk.</exception>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ExportAsync(
        DatasetManifest dataset,
        DatasetExportOptions options,
        CancellationToken cancellationToken
    );
}
