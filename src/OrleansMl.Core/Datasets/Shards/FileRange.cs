using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>A <see cref="ShardRange"/> that is small enough to be a job's unit of work, with only what another silo needs to read it.</summary>
public sealed record FileRange(ArtifactId File, long Skip, long Rows, long Position)
{
    /// <summary>Cuts ranges into pieces of a limited size.</summary>
    public static IEnumerable<FileRange> Divide(IEnumerable<ShardRange> ranges, long maxRows)
    {
        foreach (var range in ranges)
        {
            for (var start = 0L; start < range.Rows; start += maxRows)
                yield return new(
                    range.Shard.Artifact,
                    range.Skip + start,
                    Math.Min(maxRows, range.Rows - start),
                    range.Position + start
                );
        }
    }
}
