namespace OrleansMl.Client.Datasets;

/// <summary>The progress of an import.</summary>
/// <param name="Stage">The current stage.</param>
/// <param name="Bytes">Bytes sent, or read by the gateway.</param>
/// <param name="TotalBytes">The total number of bytes.</param>
/// <param name="Rows">Rows read; 0 while uploading.</param>
public readonly record struct DatasetImportProgress(
    DatasetImportStage Stage,
    long Bytes,
    long TotalBytes,
    long Rows
);
