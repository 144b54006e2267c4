using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Splitting;

/// <summary>Chooses the existing rows that appended rows are compared with. Their number depends on the append, not on the dataset.</summary>
internal sealed class RowHistory
{
    private const int MaxShards = 16;
    private const int MinRows = 4_096;
    private const int RowsPerAddedRow = 4;

    /// <summary>The start of a sorted file is not typical of it.</summary>
    private const int Slices = 4;

    private readonly List<(DatasetShard Shard, long Rows)> _parts = [];

    public RowHistory(IEnumerable<DatasetShard> shards, long existingRows, long addedRows)
    {
        var wanted = Math.Max(MinRows, RowsPerAddedRow * addedRows);
        var largest = shards.OrderByDescending(shard => shard.Rows).Take(MaxShards);
        foreach (var shard in largest.TakeWhile(_ => Rows < wanted))
        {
            _parts.Add((shard, Math.Min(shard.Rows, wanted - Rows)));
            Rows += _parts[^1].Rows;
        }
        UnreadRows = existingRows - Rows;
    }

    public long Rows { get; }

    public long UnreadRows { get; }

    public IEnumerable<DatasetShard> Shards => _parts.Select(part => part.Shard);

    public IEnumerable<DatasetBatch> Read(
        IReadOnlyList<DatasetColumn> schema,
        Func<DatasetShard, string> pathOf
    ) =>
        from part in _parts
        from slice in SlicesOf(part.Shard, part.Rows)
        from batch in ShardReader.Read(pathOf(part.Shard), schema, slice.Skip, slice.Take)
        select batch;

    private static IEnumerable<(long Skip, long Take)> SlicesOf(DatasetShard shard, long rows) =>
        rows == shard.Rows
            ? [(0, long.MaxValue)]
            : Enumerable
                .Range(0, Slices)
                .Select(slice => (shard.Rows / Slices * slice, rows / Slices));
}
