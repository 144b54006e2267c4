namespace OrleansMl.Client.Datasets;

/// <summary>The progress of an import.</summary>
/// <param name="Stage">The current stage.</param>
/// <param name="Bytes">The number of bytes that the client has sent during the upload, or that the gateway has read during the import.</param>
/// <param name="TotalBytes">The total number of bytes.</param>
/// <param name="Rows">The number of rows that the gateway has read, which is 0 during the upload.</param>
public readonly record struct DatasetImportProgress(
    DatasetImportStage Stage,
    long Bytes,
    long TotalBytes,
    long Rows
);
