using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Services.Datasets;

namespace OrleansMl.Retraining.Rows;

/// <summary>Reads and writes the datasets of continuous training. A write fails with a conflict if its dataset has changed since it was read.</summary>
internal sealed class OutcomeDatasets(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IShardMerger merger
)
{
    private const int KeptVersions = 5;

    public Task<DatasetManifest?> FindAsync(
        string name,
        int? version,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IDatasetGrain>(name).GetVersionAsync(version, cancellationToken);

    /// <summary>Checks whether a model version has learned rows that were erased since.</summary>
    public async Task<bool> HasErasedRowsAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        // An erasure also takes the statistics of a version whose ancestor had learned the rows.
        if (
            version.Judged is { Predictions: null } judged
            && (judged.Rows > 0 || version.Lineage.OpenRows is not null)
        )
            return true;

        foreach (var id in version.Lineage.GetDatasets())
        {
            var rows = await FindAsync(id.Name, id.Version, cancellationToken);
            if (rows?.ErasedAt >= (version.Judged?.AsOf ?? version.CreatedAt))
                return true;
        }
        return false;
    }

    /// <summary>Returns a shard's rows.</summary>
    public Task<List<DatasetBatch>> ReadAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    ) => ReadAsync(new ShardRange(0, shard, 0, shard.Rows, 0), columns, cancellationToken);

    /// <summary>Returns some rows of a shard.</summary>
    public async Task<List<DatasetBatch>> ReadAsync(
        ShardRange range,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(range.Shard.Artifact, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => shards.ReadRows(file.Path, columns, range.Skip, range.Rows).ToList(),
            cancellationToken
        );
    }

    /// <summary>Returns the shard of each prediction that has a row. The search begins with the newest, and ends when all are found.</summary>
    public async Task<Dictionary<(string Id, long Row), DatasetShard>> LocateAsync(
        DatasetManifest? dataset,
        IReadOnlySet<(string Id, long Row)> predictions,
        CancellationToken cancellationToken
    )
    {
        DatasetColumn[] columns = [OutcomeColumns.Id, OutcomeColumns.Row];
        Dictionary<(string Id, long Row), DatasetShard> found = [];
        foreach (
            var shard in (dataset?.Shards ?? [])
                .Reverse()
                .TakeWhile(_ => found.Count < predictions.Count)
        )
        {
            foreach (
                var row in (await ReadAsync(shard, columns, cancellationToken))
                    .SelectMany(batch => OutcomeColumns.Identify(batch, columns))
                    .Where(predictions.Contains)
            )
                found[row] = shard;
        }

        return found;
    }

    /// <summary>Appends rows, or creates the dataset with them. The earlier rows get the columns of the new ones.</summary>
    public async Task<DatasetManifest> AppendAsync(
        string name,
        string model,
        DatasetManifest? parent,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetBatch> batches,
        CancellationToken cancellationToken
    )
    {
        // An empty table is not stored.
        if (parent is { Shards: [] })
            parent = null;
        if (parent is not null && !OutcomeColumns.AreSame(parent.Schema, schema))
            parent = await RewriteAsync(
                name,
                model,
                parent,
                schema,
                [.. ShardPart.Of(parent)],
                cancellationToken
            );

        using var writes = new ArtifactWriteScope();
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        await DedicatedThread.RunAsync(() => Count(statistics, batches), cancellationToken);
        var columns = WithMissing(schema, statistics);
        var commit = CreateCommit(model, parent) with
        {
            Schema = parent is null ? columns : DatasetSchemas.Append(parent, columns),
            ParentShards = parent is null
                ? null
                : await merger.MergeAsync(parent, cancellationToken),
            NewShards = [await shards.StoreAsync(columns, batches, cancellationToken)],
            Statistics = parent is null
                ? statistics.ToStatistics()
                : DatasetStatistics.Combine(
                    parent.Statistics,
                    statistics.ToStatistics(),
                    new StatisticsLimits()
                ),
        };
        return await grains.GetGrain<IDatasetGrain>(name).CommitAsync(commit, cancellationToken);
    }

    /// <summary>Commits a version of exactly these rows. Each keeps the number of the version that added it, unless that is 0.</summary>
    /// <returns>Null if no row is left, so that the dataset was deleted.</returns>
    public async Task<DatasetManifest?> RewriteAsync(
        string name,
        string model,
        DatasetManifest? parent,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ShardPart> parts,
        CancellationToken cancellationToken
    )
    {
        using var writes = new ArtifactWriteScope();
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        List<DatasetShard> written = [];
        foreach (var part in parts)
        {
            var read = await ReadAsync(part.Shard, part.FindShared(schema), cancellationToken);
            var converted = await DedicatedThread.RunAsync(
                () => Convert(part, read, schema),
                cancellationToken
            );
            var batches = await DedicatedThread.RunAsync(
                () => Count(statistics, converted.ConvertAll(cut => cut.Batch)),
                cancellationToken
            );
            if (
                part.Change is null
                && part.Rows == part.Shard.Rows
                && OutcomeColumns.AreSame(part.Schema, schema)
            )
                written.Add(part.Shard);
            else if (batches.Count > 0)
            {
                var stored = await shards.StoreAsync(
                    WithMissing(schema, statistics),
                    batches,
                    cancellationToken
                );
                written.Add(
                    stored.WithRuns(
                        converted.Select(cut => new RowRun
                        {
                            Rows = cut.Batch.Rows,
                            SinceVersion = cut.Version,
                        })
                    )
                );
            }
        }

        var grain = grains.GetGrain<IDatasetGrain>(name);
        if (written.Count == 0)
        {
            RequestContext.Set(DatasetVersionPruner.PruningHeader, true);
            await grain.DeleteAsync(version: null, cancellationToken);
            return null;
        }

        var commit = CreateCommit(model, parent) with
        {
            Revision = parent is null ? null : new DatasetRevision { Verdicts = [] },
            Schema = WithMissing(schema, statistics),
            NewShards = written,
            Statistics = statistics.ToStatistics(),
        };
        return await grain.CommitAsync(commit, cancellationToken);
    }

    /// <summary>Deletes a version without the trash.</summary>
    public async Task PurgeAsync(DatasetVersionId id, CancellationToken cancellationToken)
    {
        RequestContext.Set(DatasetVersionPruner.PruningHeader, true);
        await grains.GetGrain<IDatasetGrain>(id.Name).DeleteAsync(id.Version, cancellationToken);
    }

    /// <summary>Deletes the old versions that no model version needs. The latest has all their rows, or has replaced them.</summary>
    /// <param name="needed">Further versions that stay.</param>
    public async Task PruneAsync(
        string name,
        string model,
        IEnumerable<int> needed,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IDatasetGrain>(name);
        // A model that learns from a topic reserves no names, so the dataset may be a user's.
        if (
            await grain.GetAsync(cancellationToken) is { } dataset
            && dataset.Latest?.Source == OutcomeSource.Of(model)
        )
            await DatasetVersionPruner.DeleteAsync(
                grain,
                dataset with
                {
                    Versions = [.. dataset.Versions.Except(needed)],
                },
                name == RetrainingNames.OpenDataset(model) ? 1 : KeptVersions,
                cancellationToken
            );
    }

    private static List<(DatasetBatch Batch, int Version)> Convert(
        ShardPart part,
        List<DatasetBatch> read,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        var shared = part.FindShared(schema).ConvertAll(part.Rename);
        var change = part.Change ?? (batch => batch);
        return
        [
            .. part.Select(read)
                .Select(cut =>
                    (Batch: change(OutcomeBatches.Project(cut.Batch, shared, schema)), cut.Version)
                )
                .Where(cut => cut.Batch.Rows > 0),
        ];
    }

    private static IReadOnlyList<DatasetBatch> Count(
        DatasetStatistics statistics,
        IReadOnlyList<DatasetBatch> batches
    )
    {
        foreach (var batch in batches)
            statistics.Add(batch);
        return batches;
    }

    private static DatasetColumn[] WithMissing(
        IReadOnlyList<DatasetColumn> schema,
        DatasetStatistics statistics
    ) =>
        [
            .. schema.Select(
                (column, place) =>
                    column with
                    {
                        Nullable = column.Nullable || statistics.HasMissing(place),
                    }
            ),
        ];

    private static DatasetCommit CreateCommit(string model, DatasetManifest? parent) =>
        new()
        {
            CommandId = $"outcomes-{Guid.NewGuid():N}",
            AppendTo = parent?.Id.Version,
            ParentErasedAt = parent?.ErasedAt,
            Splits = new SplitPolicy(),
            Source = OutcomeSource.Of(model),
            Schema = [],
            NewShards = [],
            Statistics = [],
        };
}
