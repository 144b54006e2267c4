using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Consecutive rows of a shard, which can be read without the others.</summary>
/// <param name="Shard">The shard's index.</param>
/// <param name="Skip">The shard's rows before the block.</param>
/// <param name="Position">The index of the block's first row in the dataset.</param>
internal sealed record RowBlock(int Shard, long Skip, int Rows, long Position)
{
    /// <summary>The size of a row group in a shard.</summary>
    private const int MaxRows = 8_192;

    /// <summary>Divides a dataset into blocks, in its order.</summary>
    public static List<RowBlock> Of(DatasetManifest dataset)
    {
        List<RowBlock> blocks = [];
        var position = 0L;
        foreach (var (index, shard) in dataset.Shards.Index())
        {
            for (var skip = 0L; skip < shard.Rows; skip += MaxRows)
                blocks.Add(
                    new(index, skip, (int)Math.Min(MaxRows, shard.Rows - skip), position + skip)
                );
            position += shard.Rows;
        }
        return blocks;
    }

    /// <summary>Returns whether a row of the dataset is in the block.</summary>
    public bool Contains(long position) => position >= Position && position < Position + Rows;
}
