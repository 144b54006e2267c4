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

    /// <summary>Streams the batches that hold a range of a shard's rows, each with the index of its first row. They may exceed the range.</summary>
    IEnumerable<(long First, DatasetBatch Batch)> ReadRange(
        string path,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns,
        long skip,
        long take
    )
    {
        var first = 0L;
        foreach (var batch in ReadShard(path, schema, columns))
        {
            if (first + batch.Rows > skip)
                yield return (first, batch);
            first += batch.Rows;
            if (first >= skip + take)
                yield break;
        }
    }
}
