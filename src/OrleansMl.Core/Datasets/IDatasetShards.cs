using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Reads row ranges from shards and writes computed rows as shards. Implemented by OrleansMl.Data.</summary>
public interface IDatasetShards
{
    /// <summary>Reads a row range in order and in batches, with columns in the requested order. Blocks, so call it off the thread pool.</summary>
    /// <param name="withLines">Whether to include source line numbers, if the shard stores them.</param>
    IEnumerable<DatasetBatch> ReadRows(
        string path,
        IReadOnlyList<DatasetColumn> columns,
        long skip,
        long take,
        bool withLines = false
    );

    /// <summary>Writes rows to a local file in the format of a shard, and returns their number. Blocks, so call it off the thread pool.</summary>
    long Write(string path, IReadOnlyList<DatasetColumn> schema, IEnumerable<DatasetBatch> batches);

    /// <summary>Writes rows to one Parquet file and stores it as an artifact, on a dedicated thread.</summary>
    /// <param name="batches">
    /// The rows, one or more, with every column in the schema's order. A lazy sequence is read on the writing thread, a batch at a
    /// time; either all of its batches have lines, or none.
    /// </param>
    /// <param name="cancellationToken">Cancels the write. Anything already stored is unreferenced and will be garbage-collected.</param>
    /// <exception cref="IOException">The disk or store is full or unavailable.</exception>
    Task<DatasetShard> StoreAsync(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches,
        CancellationToken cancellationToken
    );
}
