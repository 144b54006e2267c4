using System.Numerics;

namespace OrleansMl.Core.Features.Segments;

/// <summary>
/// Groups a table's shards into segments of falling size. Appended shards change only the last segments, a lookup visits O(log n) of them,
/// and each row is written O(log n) times. The result depends on the shards alone, not on earlier publications.
/// </summary>
public static class SegmentTiers
{
    // A segment stays separate while it has this many times the rows of the next.
    private const int Ratio = 4;

    // Writing fewer rows again costs less than the fixed cost of a file.
    private const long MinRows = 4_096;

    // A larger table has a few segments of equal size, which several cores or silos write at once.
    private const long MaxRowsInOne = 1 << 22;

    /// <summary>Returns the range of shards of each segment; a table without shards has one empty segment.</summary>
    /// <param name="rows">The rows of each shard.</param>
    public static IReadOnlyList<Range> Plan(IReadOnlyList<long> rows)
    {
        ArgumentNullException.ThrowIfNull(rows);

        // A power of two, so that the largest segments change only when the table doubles.
        var maxRows = Math.Max(MaxRowsInOne, 1L << BitOperations.Log2((ulong)rows.Sum() / 2));
        List<(Range Shards, long Rows)> segments = [];
        foreach (var (index, count) in rows.Index())
        {
            var start = index;
            var size = count;
            while (
                segments is [.., var last]
                && last.Rows < Math.Max(MinRows, Ratio * size)
                && last.Rows + size <= maxRows
            )
            {
                start = last.Shards.Start.Value;
                size += last.Rows;
                segments.RemoveAt(segments.Count - 1);
            }
            segments.Add((start..(index + 1), size));
        }
        return segments.Count == 0 ? [0..0] : [.. segments.Select(segment => segment.Shards)];
    }
}
