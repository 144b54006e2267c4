using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;

namespace OrleansMl.Services.Datasets;

/// <summary>Stores copies of shards without some of their rows. The other rows keep their order, splits and runs.</summary>
internal static class ShardRewritingExtensions
{
    /// <summary>Returns a shard with only some of its runs; null if none is left. The file is rewritten only if it must be.</summary>
    public static async Task<DatasetShard?> KeepRunsAsync(
        this IDatasetShards shards,
        ILocalArtifacts artifacts,
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> schema,
        Func<RowRun, bool> keeps,
        CancellationToken cancellationToken
    )
    {
        if (shard.GetRuns().All(keeps))
            return shard;
        if (!shard.GetRuns().Any(keeps))
            return null;

        return await shards.RewriteAsync(
            artifacts,
            shard,
            schema,
            (batch, run, _) => keeps(run) ? batch : null,
            cancellationToken
        );
    }

    /// <summary>Rewrites a shard, and shortens its runs and its time range to the rows that are left. Returns null if none is.</summary>
    /// <param name="change">
    /// Receives each batch in order, with its run and the index of its first row in the shard, and returns the rows to keep; null for none.
    /// </param>
    /// <param name="added">Further columns to write, whose values are missing.</param>
    public static async Task<DatasetShard?> RewriteAsync(
        this IDatasetShards shards,
        ILocalArtifacts artifacts,
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> schema,
        Func<DatasetBatch, RowRun, long, DatasetBatch?> change,
        CancellationToken cancellationToken,
        IReadOnlyList<DatasetColumn>? added = null
    )
    {
        added ??= [];
        RowRun[] runs = [.. shard.GetRuns()];
        var keptRows = new long[runs.Length];
        var timeColumn = schema.ToList().FindIndex(column => column.Name == shard.Times?.Column);
        var times = timeColumn < 0 ? null : new ShardTimes(shard.Times!.Column);

        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        var stored = await shards.StoreAsync(
            [.. schema, .. added],
            BatchRows.Coalesce(Read()),
            cancellationToken
        );
        if (stored.Rows == 0)
            return null;

        return shard.WithRuns(runs.Zip(keptRows, (run, rows) => run with { Rows = rows })) with
        {
            Artifact = stored.Artifact,
            Bytes = stored.Bytes,
            Times = times?.ToRange(),
        };

        IEnumerable<DatasetBatch> Read()
        {
            var first = 0L;
            var batches = shards.ReadRows(file.Path, schema, 0, shard.Rows, withLines: true);
            foreach (var (batch, run) in shard.CutAtRuns(batches))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var kept = change(batch, runs[run], first);
                first += batch.Rows;
                if (kept is not { Rows: > 0 })
                    continue;

                keptRows[run] += kept.Rows;
                times?.Add(kept.Columns[timeColumn], kept.Rows);
                var missing = added.Select(column => ColumnBatch.OfMissing(column.Kind, kept.Rows));
                yield return kept with
                {
                    Columns = [.. kept.Columns, .. missing],
                };
            }
        }
    }
}
