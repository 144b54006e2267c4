using OrleansMl.Contracts.Connections;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets.Sources;

/// <summary>
/// Imports from a database or bucket into a dataset, whose name is the grain key. The package OrleansMl.Client has extension methods that
/// submit and wait in one call.
/// </summary>
[Alias("oml.IDatasetSourceGrain")]
[GrainResource(ResourceKind.Dataset)]
public interface IDatasetSourceGrain : IGrainWithStringKey
{
    /// <summary>Lists the connections of the dataset's project. The dataset need not exist.</summary>
    [Alias("ListConnections")]
    [ClientAccess(Permission.Read, ClientScope.None, OwnerOnly = true)]
    Task<IReadOnlyList<ConnectionSummary>> ListConnectionsAsync(
        CancellationToken cancellationToken
    );

    /// <summary>Submits an import of an entire source. <see cref="DatasetImportOptions.CommandId"/> is required, and makes retries safe.</summary>
    [Alias("SubmitImport")]
    [ClientAccess(
        Permission.Train,
        ClientScope.None,
        Action = "dataset.import-source",
        Kind = "dataset"
    )]
    Task<DatasetImportStatus> SubmitImportAsync(
        DatasetSource source,
        DatasetImportOptions options,
        CancellationToken cancellationToken
    );

    /// <summary>Submits a sync. <see cref="DatasetImportOptions.CommandId"/> is required, and makes retries safe.</summary>
    [Alias("SubmitSync")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "dataset.sync", Kind = "dataset")]
    Task<DatasetImportStatus> SubmitSyncAsync(
        DatasetSyncRequest request,
        CancellationToken cancellationToken
    );

    /// <summary>Waits up to about 15 seconds for a status with another revision than <paramref name="seen"/>. Throws the error of a failed import.</summary>
    [Alias("Wait")]
    [ClientAccess(Permission.Read, ClientScope.None, OwnerOnly = true)]
    Task<DatasetImportStatus> WaitAsync(
        string taskId,
        long seen,
        CancellationToken cancellationToken
    );
}
