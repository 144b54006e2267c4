using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Reads shards back. Implemented by OrleansMl.Data.</summary>
public interface IDatasetReader
{
    /// <summary>
    /// Streams a shard's rows in order and in batches, with columns in the requested order. <paramref name="withLines"/> adds source line
    /// numbers if the shard stores them.
    /// </summary>
    IEnumerable<DatasetBatch> ReadShard(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        bool withLines = false
    );
}
