using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Engines.Torch.Increments.Rows;

/// <summary>Consecutive rows of a shard, which can be read without the others.</summary>
/// <param name="Shard">The shard's index.</param>
/// <param name="Skip">The shard's rows before the block.</param>
/// <param name="Position">The index of the block's first row in the dataset.</param>
internal sealed record RowBlock(int Shard, long Skip, int Rows, long Position)
{
    /// <summary>Divides a dataset into blocks, in its order. No block has both rows up to a version and later ones.</summary>
    public static List<RowBlock> Of(DatasetManifest dataset, int? since)
    {
        var ranges = dataset
            .Shards.GetRanges(run => run.SinceVersion > since)
            .Concat(dataset.Shards.GetRanges(run => since is null || run.SinceVersion <= since));
        return
        [
            .. ranges
                .OrderBy(range => range.Position)
                .SelectMany(range => range.Cut(ShardRuns.BlockRows))
                .Select(block => new RowBlock(
                    block.Index,
                    block.Skip,
                    (int)block.Rows,
                    block.Position
                )),
        ];
    }

    /// <summary>Returns whether a row of the dataset is in the block.</summary>
    public bool Contains(long position) => position >= Position && position < Position + Rows;

    /// <summary>Returns whether any of some ascending rows is in the block.</summary>
    public bool ContainsAny(long[] positions)
    {
        var next = Array.BinarySearch(positions, Position);
        return next >= 0 || (~next < positions.Length && Contains(positions[~next]));
    }
}
