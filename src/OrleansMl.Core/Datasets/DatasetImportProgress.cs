namespace OrleansMl.Core.Datasets;

/// <param name="BytesRead">Source bytes read.</param>
/// <param name="BytesTotal">Total source bytes.</param>
public readonly record struct DatasetImportProgress(long Rows, long BytesRead, long BytesTotal);
