using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Shows some rows of a dataset version. Implemented by OrleansMl.Data.</summary>
public interface IDatasetPreview
{
    /// <summary>Reads rows in shard order. Returns fewer or none past the end.</summary>
    /// <param name="offset">First row, 0 or more.</param>
    /// <param name="rows">The number of rows, 1 to 100.</param>
    /// <exception cref="Contracts.InvalidInputException">Offset or rows are out of range.</exception>
    Task<DatasetPreview> ReadAsync(
        DatasetManifest manifest,
        long offset,
        int rows,
        CancellationToken cancellationToken
    );
}
