namespace OrleansMl.Client.Datasets;

/// <summary>The progress of an import.</summary>
/// <param name="Stage">The current stage.</param>
/// <param name="Bytes">
/// The number of bytes processed so far in the current stage. The upload stage counts bytes sent, and the import stage counts bytes read by
/// the gateway.
/// </param>
/// <param name="TotalBytes">The total number of bytes.</param>
/// <param name="Rows">The number of rows that the gateway has read, which is 0 during the upload.</param>
public readonly record struct DatasetImportProgress(
    DatasetImportStage Stage,
    long Bytes,
    long TotalBytes,
    long Rows
);
