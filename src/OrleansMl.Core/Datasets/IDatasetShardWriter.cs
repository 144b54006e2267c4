using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Writes rows that are in memory as a shard. Implemented by OrleansMl.Data.</summary>
public interface IDatasetShardWriter
{
    /// <summary>Writes the rows to one Parquet file on a dedicated thread and stores it as an artifact.</summary>
    /// <param name="rows">The rows, one or more, with every column in the schema's order.</param>
    /// <param name="cancellationToken">Cancels the write. Anything already stored is unreferenced and will be garbage-collected.</param>
    /// <exception cref="IOException">The disk or store is full or unavailable.</exception>
    Task<WrittenShard> WriteAsync(
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch rows,
        CancellationToken cancellationToken
    );
}
