using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets;

/// <summary>Exports a dataset as Parquet or CSV. The grain key is the dataset's name.</summary>
[Alias("oml.IDatasetExportGrain")]
[GrainResource(ResourceKind.Dataset)]
public interface IDatasetExportGrain : IGrainWithStringKey
{
    /// <summary>
    /// Streams a version as the consecutive chunks of one file. A null version means the latest. The enumeration throws if its silo
    /// stops, or if you pause for longer than Orleans' response timeout.
    /// </summary>
    /// <exception cref="NotFoundException">The version does not exist.</exception>
    /// <exception cref="InvalidInputException">The options do not fit the dataset.</exception>
    /// <exception cref="AccessRefusedException">The dataset is private.</exception>
    /// <exception cref="OverloadedException">The silo is running too many exports.</exception>
    [ClientAccess(Permission.Read, ClientScope.None)]
    [Alias("Export")]
    IAsyncEnumerable<byte[]> ExportAsync(
        int? version,
        DatasetExportOptions options,
        CancellationToken cancellationToken
    );
}
