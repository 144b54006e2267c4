namespace OrleansMl.Data.Datasets.Tables;

/// <summary>
/// A row contradicts what was inferred from the first rows. The reader restarts with a full scan, so that results never depend on row order.
/// Never escapes this project.
/// </summary>
internal sealed class ReadAgainException(string? message = null, Exception? innerException = null)
    : Exception(message, innerException);
