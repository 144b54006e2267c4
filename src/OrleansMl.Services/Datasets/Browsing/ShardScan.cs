using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;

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
        IReadOnlyList<DatasetShard> shards,
        long maxRows
    )
    {
        var every =
            1
            + Math.Max((shards.Count - 1) / MaxShards, shards.Sum(shard => shard.Bytes) / MaxBytes);
        var chosen = shards.Where((_, index) => index % every == 0).ToList();
        var rows = chosen.Sum(shard => shard.Rows);
        var count =
            rows <= maxRows
                ? 1
                : (int)Math.Clamp(maxRows / MinRunRows, Math.Min(10, maxRows), MaxRuns);
        var length = Math.Min(rows, maxRows) / count;
        long[] starts = [.. Enumerable.Range(0, count).Select(run => run * rows / count)];

        return
        [
            .. Locate(chosen)
                .Select(place =>
                    (
                        place.Shard,
                        Runs: starts
                            .Select(start =>
                                (
                                    From: Math.Max(0, start - place.Start),
                                    To: Math.Min(place.Shard.Rows, start + length - place.Start)
                                )
                            )
                            .Where(run => run.To > run.From)
                            .Select(run => (run.From, run.To - run.From))
                            .ToList()
                    )
                )
                .Where(part => part.Runs.Count > 0),
        ];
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
        await OffPoolAsync(() => read(lease.Path), cancellationToken);
    }

    /// <summary>Runs CPU work on a thread of its own.</summary>
    public static Task OffPoolAsync(Action work, CancellationToken cancellationToken) =>
        Task.Factory.StartNew(
            work,
            cancellationToken,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
}
