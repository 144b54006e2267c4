using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>Consecutive rows of a shard.</summary>
/// <param name="Index">The shard's index in its list.</param>
/// <param name="Skip">The shard's rows before the range.</param>
/// <param name="Position">The index of the range's first row among the rows of all shards.</param>
public sealed record ShardRange(int Index, DatasetShard Shard, long Skip, long Rows, long Position)
{
    /// <summary>Divides the range into consecutive ranges of at most a number of rows.</summary>
    public IEnumerable<ShardRange> Cut(int maxRows)
    {
        for (var done = 0L; done < Rows; done += maxRows)
            yield return this with
            {
                Skip = Skip + done,
                Rows = Math.Min(maxRows, Rows - done),
                Position = Position + done,
            };
    }

    /// <summary>Streams exactly these rows.</summary>
    /// <param name="paths">The local file of each shard.</param>
    public IEnumerable<DatasetBatch> Read(
        IDatasetReader reader,
        IReadOnlyList<string> paths,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<string> columns
    ) =>
        Rows == Shard.Rows
            ? reader.ReadShard(paths[Index], schema, columns)
            : reader
                .ReadRange(paths[Index], schema, columns, Skip, Rows)
                .Select(read => Trim(read.Batch, read.First));

    private DatasetBatch Trim(DatasetBatch batch, long first)
    {
        var start = (int)Math.Max(0, Skip - first);
        var end = (int)Math.Min(batch.Rows, Skip + Rows - first);
        return BatchRows.Slice(batch, start, end - start);
    }
}
