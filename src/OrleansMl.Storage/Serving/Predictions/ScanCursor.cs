namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>The last block that a scan has read: its value in the scanned index, and its position.</summary>
internal readonly record struct ScanCursor(long Order, long First);
