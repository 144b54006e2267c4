using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets.Parts;

/// <summary>Consecutive rows of one shard.</summary>
/// <param name="Shard">The shard's index in its version.</param>
/// <param name="Skip">The shard's rows before the range.</param>
/// <param name="Position">The version's rows before the range.</param>
public sealed record ShardRange(int Shard, ArtifactId File, long Skip, long Rows, long Position)
{
    /// <summary>Lists the rows that were added after a version, or with 0 all rows, in order and in ranges of a limited size.</summary>
    public static IEnumerable<ShardRange> Of(DatasetManifest manifest, long maxRows, int after = 0)
    {
        var position = 0L;
        foreach (var (index, shard) in manifest.Shards.Index())
        {
            foreach (var (start, end) in FindAdded(shard, after))
            {
                for (var skip = start; skip < end; skip += maxRows)
                    yield return new(
                        index,
                        shard.Artifact,
                        skip,
                        Math.Min(maxRows, end - skip),
                        position + skip
                    );
            }
            position += shard.Rows;
        }
    }

    private static IEnumerable<(long Start, long End)> FindAdded(DatasetShard shard, int after)
    {
        var start = 0L;
        var end = 0L;
        foreach (var run in shard.GetRuns())
        {
            if (after > 0 && run.SinceVersion <= after)
            {
                yield return (start, end);
                start = end + run.Rows;
            }
            end += run.Rows;
        }
        yield return (start, end);
    }
}
