namespace OrleansMl.Core.Datasets.Splitting;

/// <summary>Splits stored rows by their time and group columns. Implemented by OrleansMl.Data.</summary>
public interface IDatasetResplitter
{
    /// <summary>
    /// Assigns every row to its split and rewrites the shards in which a split changed. Shards keep their rows, their
    /// order and their runs, and get their time range. Garbage collection deletes the shards of a call that was cancelled.
    /// </summary>
    Task<ResplitResult> ResplitAsync(ResplitRequest request, CancellationToken cancellationToken);
}
