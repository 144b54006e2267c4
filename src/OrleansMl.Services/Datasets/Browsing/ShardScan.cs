using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Datasets.Browsing;

/// <summary>Locates, samples and opens the shards of a dataset version.</summary>
internal static class ShardScan
{
    private const int MaxRuns = 200;
    private const int MinRunRows = 1_000;

    // A silo may have to download every shard that it reads.
    private const int MaxShards = 1_000;
    private const long MaxBytes = 2L << 30;

    /// <summary>Returns each shard with the position of its first row.</summary>
    public static IEnumerable<(DatasetShard Shard, long Start)> Locate(
        IEnumerable<DatasetShard> shards
    )
    {
        var start = 0L;
        foreach (var shard in shards)
        {
            yield return (shard, start);
            start += shard.Rows;
        }
    }

    /// <summary>Selects all rows, or evenly spaced runs of at most <paramref name="maxRows"/> rows in total.</summary>
    public static List<(DatasetShard Shard, List<(long Skip, long Take)> Runs)> Sample(
        IReadOnlyList<ShardRange> ranges,
        long maxRows
    )
    {
        var every =
            1
            + Math.Max(
                (ranges.Count - 1) / MaxShards,
                ranges.Sum(range => range.Shard.Bytes) / MaxBytes
            );
        var chosen = ranges.Where((_, index) => index % every == 0).ToList();
        var rows = chosen.Sum(range => range.Rows);
        var count =
            rows <= maxRows
                ? 1
                : (int)Math.Clamp(maxRows / MinRunRows, Math.Min(10, maxRows), MaxRuns);
        var length = Math.Min(rows, maxRows) / count;
        long[] starts = [.. Enumerable.Range(0, count).Select(run => run * rows / count)];

        List<(DatasetShard, List<(long, long)>)> sample = [];
        var first = 0L;
        foreach (var range in chosen)
        {
            var runs = starts
                .Select(start =>
                    (
                        From: Math.Max(0, start - first),
                        To: Math.Min(range.Rows, start + length - first)
                    )
                )
                .Where(run => run.To > run.From)
                .Select(run => (range.Skip + run.From, run.To - run.From))
                .ToList();
            if (runs.Count > 0)
                sample.Add((range.Shard, runs));
            first += range.Rows;
        }
        return sample;
    }

    /// <summary>Fetches a shard and passes its path to an action that runs off the thread pool.</summary>
    public static async Task RunAsync(
        ILocalArtifacts artifacts,
        DatasetShard shard,
        Action<string> read,
        CancellationToken cancellationToken
    )
    {
        using var lease = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        await DedicatedThread.RunAsync(() => read(lease.Path), cancellationToken);
    }
}
