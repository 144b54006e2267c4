using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Screening;

/// <summary>Saves a dataset version without some of its rows. The other rows keep their order and their splits.</summary>
public sealed class CleanedDatasets(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    TimeProvider time
)
{
    /// <summary>Creates the next version of a dataset.</summary>
    /// <param name="source">The version with all rows.</param>
    /// <param name="removed">The positions of the rows to leave out, from 0.</param>
    /// <param name="name">The dataset that receives the others.</param>
    /// <param name="commandId">Makes a repeated call return the same version.</param>
    internal async Task<DatasetManifest> SaveAsync(
        DatasetManifest source,
        HashSet<long> removed,
        string name,
        string commandId,
        CancellationToken cancellationToken
    )
    {
        var statistics = new DatasetStatistics(source.Schema, new StatisticsLimits());
        List<DatasetShard> kept = [];
        var first = 0L;
        foreach (var shard in source.Shards)
        {
            using var lease = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
            var batches = await DedicatedThread.RunAsync(
                () => Filter(lease.Path, shard.Rows),
                cancellationToken
            );
            if (batches.Sum(batch => (long)batch.Rows) == shard.Rows)
                kept.Add(
                    new DatasetShard
                    {
                        Artifact = shard.Artifact,
                        Rows = shard.Rows,
                        Bytes = shard.Bytes,
                        SinceVersion = 0,
                    }
                );
            else if (batches.Count > 0)
                kept.Add(await shards.StoreAsync(source.Schema, batches, cancellationToken));
        }

        var commit = new DatasetCommit
        {
            CommandId = commandId,
            Schema = source.Schema,
            NewShards = kept,
            ImagePacks = source.ImagePacks,
            Splits = source.Splits,
            Statistics = statistics.ToStatistics(),
            Source = $"{source.Id} without {removed.Count:N0} flagged rows",
            Form = source.Form,
            Origin = new DatasetOrigin
            {
                Hash = Derivations.HashOf([
                    source.Id.ToString(),
                    .. kept.Select(shard => shard.Artifact.Hex),
                ]),
                ScreenedFrom = source.Id,
            },
        };
        return await GrainRetry.CallAsync(
            () => grains.GetGrain<IDatasetGrain>(name).CommitAsync(commit, cancellationToken),
            time,
            cancellationToken
        );

        List<DatasetBatch> Filter(string path, long rows)
        {
            List<DatasetBatch> batches = [];
            foreach (var batch in shards.ReadRows(path, source.Schema, 0, rows, withLines: true))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var remaining = BatchRows.Where(batch, source.Schema, row =>
                    !removed.Contains(first + row)
                );
                first += batch.Rows;
                if (remaining.Rows == 0)
                    continue;

                statistics.Add(remaining);
                batches.Add(remaining);
            }
            return batches;
        }
    }
}
