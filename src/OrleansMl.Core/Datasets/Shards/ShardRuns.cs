using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Core.Datasets.Shards;

/// <summary>Selects and changes rows by their origin. A merged shard holds the rows of several versions (ADR 0050).</summary>
public static class ShardRuns
{
    /// <summary>The rows of a row group in an imported shard.</summary>
    public const int BlockRows = 8_192;

    /// <summary>Returns the runs of all shards, in row order.</summary>
    public static IEnumerable<RowRun> GetRuns(this IEnumerable<DatasetShard> shards) =>
        shards.SelectMany(shard => shard.GetRuns());

    /// <summary>Returns the rows that were added after a version, which are those of <c>rows: new</c>.</summary>
    public static IReadOnlyList<ShardRange> AddedAfter(
        this DatasetManifest manifest,
        int version
    ) => manifest.Shards.GetRanges(run => run.SinceVersion > version);

    /// <summary>Returns each shard as one range.</summary>
    public static IReadOnlyList<ShardRange> GetRanges(this IEnumerable<DatasetShard> shards) =>
        shards.GetRanges(_ => true);

    /// <summary>Returns the rows of some runs, in order. Adjacent runs of a shard form one range.</summary>
    public static IReadOnlyList<ShardRange> GetRanges(
        this IEnumerable<DatasetShard> shards,
        Func<RowRun, bool> includes
    )
    {
        List<ShardRange> ranges = [];
        var start = 0L;
        foreach (var (index, shard) in shards.Index())
        {
            var skip = 0L;
            foreach (var run in shard.GetRuns())
            {
                if (includes(run))
                    Add(new(index, shard, skip, run.Rows, start + skip));
                skip += run.Rows;
            }
            start += shard.Rows;
        }
        return ranges;

        void Add(ShardRange next)
        {
            if (
                ranges is [.., var last]
                && (last.Index, last.Skip + last.Rows) == (next.Index, next.Skip)
            )
                ranges[^1] = last with { Rows = last.Rows + next.Rows };
            else
                ranges.Add(next);
        }
    }

    /// <summary>Returns evenly spaced blocks that hold about a fraction of the rows; whole shards for a fraction of 1.</summary>
    public static IEnumerable<ShardRange> SampleBlocks(
        this IEnumerable<DatasetShard> shards,
        double fraction
    ) =>
        fraction >= 1
            ? shards.GetRanges()
            : shards
                .GetRanges()
                .SelectMany(range => range.Cut(BlockRows))
                .Where((_, i) => Math.Round((i + 1) * fraction) > Math.Round(i * fraction));

    /// <summary>
    /// Returns the shard with other runs, and with the row count and the versions that follow from them. Empty runs are dropped, and equal
    /// neighbors are joined.
    /// </summary>
    /// <param name="runs">At least one row.</param>
    public static DatasetShard WithRuns(this DatasetShard shard, IEnumerable<RowRun> runs)
    {
        List<RowRun> joined = [];
        foreach (var run in runs.Where(run => run.Rows > 0))
        {
            if (joined is [.., var last] && last == run with { Rows = last.Rows })
                joined[^1] = last with { Rows = last.Rows + run.Rows };
            else
                joined.Add(run);
        }

        var newest = joined.MaxBy(run => run.SinceVersion)!;
        return shard with
        {
            Rows = joined.Sum(run => run.Rows),
            SinceVersion = newest.SinceVersion,
            SourceVersion = joined.Max(run => run.SourceVersion),
            ImportedIn = newest.ImportedIn,
            Runs = joined is [{ Source: null }] ? null : joined,
        };
    }

    /// <summary>Returns the shard with each of its runs changed.</summary>
    public static DatasetShard WithRuns(this DatasetShard shard, Func<RowRun, RowRun> change) =>
        shard.WithRuns(shard.GetRuns().Select(change));

    /// <summary>Cuts the batches of a whole shard where a run ends, and pairs each with the index of its run.</summary>
    public static IEnumerable<(DatasetBatch Batch, int Run)> CutAtRuns(
        this DatasetShard shard,
        IEnumerable<DatasetBatch> batches
    )
    {
        var runs = shard.GetRuns();
        var run = 0;
        var left = runs[0].Rows;
        foreach (var batch in batches)
        {
            for (var start = 0; start < batch.Rows; )
            {
                if (left == 0 && run + 1 < runs.Count)
                    left = runs[++run].Rows;
                var remaining = batch.Rows - start;
                var rows = run + 1 == runs.Count ? remaining : (int)Math.Min(left, remaining);
                yield return (BatchRows.Slice(batch, start, rows), run);
                start += rows;
                left -= rows;
            }
        }
    }
}
