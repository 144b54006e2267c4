using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Retraining;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Retraining;

/// <summary>Reads and writes the datasets of continuous training. A write fails with a conflict if its dataset has changed since it was read.</summary>
internal sealed class OutcomeDatasets(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    IDatasetShards shards
)
{
    private const int KeptVersions = 5;

    public Task<DatasetManifest?> FindAsync(
        string name,
        int? version,
        CancellationToken cancellationToken
    ) => grains.GetGrain<IDatasetGrain>(name).GetVersionAsync(version, cancellationToken);

    /// <summary>Returns a shard's rows.</summary>
    public async Task<List<DatasetBatch>> ReadAsync(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> columns,
        CancellationToken cancellationToken,
        long skip = 0
    )
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        return await ScoringCalls.OffPoolAsync(
            () => shards.ReadRows(file.Path, columns, skip, shard.Rows - skip).ToList(),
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
        await ScoringCalls.OffPoolAsync(() => Count(statistics, batches), cancellationToken);
        var columns = WithMissing(schema, statistics);
        var commit = CreateCommit(model, parent) with
        {
            Schema = parent is null ? columns : DatasetSchemas.Append(parent, columns),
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

    /// <summary>Commits a version of exactly these shards. Each keeps its version number, unless that is 0.</summary>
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
            var read = await ReadAsync(
                part.Shard,
                [
                    .. part.Schema.IntersectBy(
                        schema.Select(column => column.Name),
                        column => column.Name
                    ),
                ],
                cancellationToken
            );
            var batches = await ScoringCalls.OffPoolAsync(
                () => Count(statistics, Convert(part, read, schema)),
                cancellationToken
            );
            if (part.Change is null && OutcomeColumns.AreSame(part.Schema, schema))
                written.Add(part.Shard);
            else if (batches.Count > 0)
                written.Add(
                    await shards.StoreAsync(
                        WithMissing(schema, statistics),
                        batches,
                        cancellationToken
                    ) with
                    {
                        SinceVersion = part.Shard.SinceVersion,
                    }
                );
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

    /// <summary>Deletes the old versions that no model version needs. The latest has all their rows.</summary>
    public async Task PruneAsync(string name, CancellationToken cancellationToken)
    {
        var grain = grains.GetGrain<IDatasetGrain>(name);
        if (await grain.GetAsync(cancellationToken) is { } dataset)
            await DatasetVersionPruner.DeleteAsync(grain, dataset, KeptVersions, cancellationToken);
    }

    private static List<DatasetBatch> Convert(
        ShardPart part,
        List<DatasetBatch> read,
        IReadOnlyList<DatasetColumn> schema
    )
    {
        List<DatasetColumn> shared =
        [
            .. part.Schema.IntersectBy(schema.Select(column => column.Name), column => column.Name),
        ];
        return
        [
            .. read.Select(batch => OutcomeBatches.Project(batch, shared, schema))
                .Select(part.Change ?? (batch => batch))
                .Where(batch => batch.Rows > 0),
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
