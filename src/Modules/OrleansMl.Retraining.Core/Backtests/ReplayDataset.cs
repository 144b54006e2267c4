using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The versions of one dataset of a replay.</summary>
/// <param name="source">Its <see cref="DatasetManifest.Source"/>.</param>
internal sealed class ReplayDataset(ReplayShards shards, string name, string source = "")
{
    private readonly List<DatasetManifest> _versions = [];

    public IReadOnlyList<DatasetManifest> Versions => _versions;

    public DatasetManifest Latest => _versions[^1];

    private int Next => _versions is [.., var latest] ? latest.Id.Version + 1 : 1;

    public DatasetManifest? Find(int? version) =>
        _versions.Find(each => each.Id.Version == version);

    /// <summary>Forgets the versions before the latest, except those that are needed.</summary>
    public void Prune(Func<DatasetVersionId, bool> isNeeded) =>
        _versions.RemoveAll(each => each.Id.Version < Next - 1 && !isNeeded(each.Id));

    /// <summary>Commits a version of exactly these rows.</summary>
    public DatasetManifest Replace(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetBatch> batches,
        SplitPolicy? splits = null
    )
    {
        var added = batches.Select(batch => shards.Add(schema, batch, Next)).ToList();
        return Commit(schema, added, Count(schema, added), splits ?? new(), parent: null);
    }

    /// <summary>Appends rows. The earlier rows get the columns of the new ones.</summary>
    public DatasetManifest Append(IReadOnlyList<DatasetColumn> schema, DatasetBatch batch)
    {
        if (!OutcomeColumns.AreSame(Latest.Schema, schema))
            Commit(
                schema,
                Latest.Shards,
                Count(schema, Latest.Shards),
                Latest.Splits,
                Latest.Id.Version
            );

        var added = shards.Add(schema, batch, Next);
        var statistics = DatasetStatistics.Combine(
            Latest.Statistics,
            Count(schema, [added]),
            new StatisticsLimits()
        );
        return Commit(
            Latest.Schema,
            [.. Latest.Shards, added],
            statistics,
            Latest.Splits,
            Latest.Id.Version
        );
    }

    /// <summary>Commits a version in which some shards have other rows, or none. Each row keeps the number of the version that added it.</summary>
    public DatasetManifest Rewrite(
        Func<DatasetShard, bool> selects,
        Func<DatasetBatch, DatasetBatch> change
    )
    {
        var schema = Latest.Schema;
        List<DatasetShard> kept =
        [
            .. Latest.Shards.SelectMany(shard => selects(shard) ? Change(shard) : [shard]),
        ];
        return Commit(schema, kept, Count(schema, kept), Latest.Splits, Latest.Id.Version);

        IEnumerable<DatasetShard> Change(DatasetShard shard) =>
            Read(shard, schema)
                .Select(change)
                .Where(batch => batch.Rows > 0)
                .Select(batch => shards.Add(schema, batch, shard.SinceVersion));
    }

    private IEnumerable<DatasetBatch> Read(
        DatasetShard shard,
        IReadOnlyList<DatasetColumn> schema
    ) =>
        shards.Read(
            new ShardRange(0, shard, 0, shard.Rows, 0),
            [.. schema.Select(column => column with { Nullable = true })]
        );

    private IReadOnlyList<SplitStatistics> Count(
        IReadOnlyList<DatasetColumn> schema,
        IEnumerable<DatasetShard> counted
    )
    {
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        foreach (var batch in counted.SelectMany(shard => Read(shard, schema)))
            statistics.Add(batch);
        return statistics.ToStatistics();
    }

    private DatasetManifest Commit(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<DatasetShard> all,
        IReadOnlyList<SplitStatistics> statistics,
        SplitPolicy splits,
        int? parent
    )
    {
        var incomplete = statistics
            .SelectMany(split => split.Columns)
            .Where(column => column.Missing > 0)
            .Select(column => column.Column)
            .ToHashSet();
        _versions.Add(
            new()
            {
                Id = new(name, Next),
                Parent = parent,
                Schema =
                [
                    .. schema.Select(column =>
                        column with
                        {
                            Nullable = column.Nullable || incomplete.Contains(column.Name),
                        }
                    ),
                ],
                Shards = all,
                Splits = splits,
                Statistics = statistics,
                Rows = all.Sum(shard => shard.Rows),
                Bytes = all.Sum(shard => shard.Bytes),
                Source = source,
            }
        );
        return Latest;
    }
}
