using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Datasets;

/// <summary>
/// Imports files into a dataset, whose name is the grain key. The import has the same validation, type inference and report as
/// <c>POST /api/v1/datasets/{name}/import</c>. To import files, upload each file in chunks, submit the chunks' IDs, and wait for the import
/// to finish. Every call to this grain is safe to retry, even on a different silo. The package OrleansMl.Client has extension methods that
/// upload, submit and wait in one call.
/// </summary>
[Alias("oml.IDatasetImportGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Dataset)]
public interface IDatasetImportGrain : IGrainWithStringKey
{
    /// <summary>
    /// The maximum size of a chunk in bytes. The chunk size is limited because a larger message would delay other calls on the same
    /// connection.
    /// </summary>
    const int MaxChunkBytes = 2 << 20;

    /// <summary>
    /// Stores a chunk of a file and returns the chunk's ID. A chunk ID is valid only for this dataset. The ID expires at the end of the import that uses the chunk.
    /// </summary>
    /// <param name="chunk">The next part of a file, from 1 to <see cref="MaxChunkBytes"/> bytes long. A file can be split into chunks at any position.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The chunk is empty or too large, or the grain key is not a valid dataset name.</exception>
    [Alias("Upload")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "dataset.upload", Kind = "dataset")]
    Task<ArtifactId> UploadAsync(ReadOnlyMemory<byte> chunk, CancellationToken cancellationToken);

    /// <summary>
    /// Submits an import. The request is stored durably before the method returns. Repeating the same submission returns the existing
    /// import. To restart an import that failed or was cancelled, upload its chunks again before you resubmit it.
    /// </summary>
    /// <param name="files">The files, all in the same format.</param>
    /// <param name="options">The import options. <see cref="DatasetImportOptions.CommandId"/> is required.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">An argument is invalid, or a chunk was not uploaded for this dataset.</exception>
    /// <exception cref="OverloadedException">Too many imports are queued.</exception>
    [Alias("Submit")]
    [ClientAccess(Permission.Train, ClientScope.None, Action = "dataset.import", Kind = "dataset")]
    Task<DatasetImportStatus> SubmitAsync(
        IReadOnlyList<UploadedFile> files,
        DatasetImportOptions options,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Waits up to about 15 seconds for the import's status to change. If the import has failed, the call throws
    /// the import's error.
    /// </summary>
    /// <param name="taskId">The import's <see cref="DatasetImportStatus.TaskId"/>.</param>
    /// <param name="seen">The last <see cref="DatasetImportStatus.Revision"/> that the caller received.</param>
    /// <param name="cancellationToken">Cancels the wait; the import continues.</param>
    /// <exception cref="InvalidInputException">A file is malformed or does not match the dataset; the message gives the location.</exception>
    /// <exception cref="NotFoundException">The dataset has no such import, or no version to append to.</exception>
    /// <exception cref="ConflictException">The import was cancelled, or its command ID was used for other data.</exception>
    [Alias("Wait")]
    [ClientAccess(Permission.Read, ClientScope.None, OwnerOnly = true)]
    Task<DatasetImportStatus> WaitAsync(
        string taskId,
        long seen,
        CancellationToken cancellationToken
    );
}
