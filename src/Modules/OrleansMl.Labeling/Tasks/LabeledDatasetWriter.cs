using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling.Tasks;

/// <summary>Writes the shards of a labeled dataset: the source's rows in their splits, with the label columns.</summary>
public sealed class LabeledDatasetWriter(ILocalArtifacts artifacts, IDatasetShards shards)
{
    // Statistics depend slightly on how rows are grouped, so the grouping must not depend on the number of cores.
    private const int Groups = 4;

    /// <summary>Stores the shards, and returns a commit that still lacks its description and origin.</summary>
    internal async Task<DatasetCommit> WriteAsync(
        string commandId,
        ResolvedLabeling resolved,
        RowLabels labels,
        CancellationToken cancellationToken
    )
    {
        var source = resolved.Dataset;
        var leftOut = LabelingColumns.LeftOut(resolved.Labeling).ToHashSet();
        List<DatasetColumn> kept =
        [
            .. source.Schema.Where(column => !leftOut.Contains(column.Name)),
        ];
        List<DatasetColumn> schema = [.. kept, .. LabelingColumns.Added(resolved.Labeling)];

        var written = new DatasetShard?[source.Shards.Count];
        List<DatasetStatistics> groups =
        [
            .. Enumerable
                .Range(0, Groups)
                .Select(_ => new DatasetStatistics(schema, new StatisticsLimits())),
        ];
        await Parallel.ForAsync(0, Groups, cancellationToken, WriteGroupAsync);

        return new DatasetCommit
        {
            CommandId = commandId,
            Schema =
            [
                .. schema.Select(
                    (column, i) =>
                        column with
                        {
                            Nullable = groups.Exists(group => group.HasMissing(i)),
                        }
                ),
            ],
            NewShards = [.. written.OfType<DatasetShard>()],
            ImagePacks = source.ImagePacks,
            Form = source.Form,
            Splits = source.Splits with
            {
                StratifyBy = kept.Find(column => column.Name == source.Splits.StratifyBy)?.Name,
                Key = kept.Find(column => column.Name == source.Splits.Key)?.Name,
            },
            Statistics = groups
                .Select(group => group.ToStatistics())
                .Aggregate(
                    (left, right) => DatasetStatistics.Combine(left, right, new StatisticsLimits())
                ),
        };

        async ValueTask WriteGroupAsync(int group, CancellationToken stop)
        {
            for (var i = group; i < written.Length; i += Groups)
            {
                var shard = source.Shards[i];
                var first = (int)source.Shards.Take(i).Sum(earlier => earlier.Rows);
                if (!Enumerable.Range(first, (int)shard.Rows).Any(labels.IsKept))
                    continue;

                using var file = await artifacts.AcquireAsync(shard.Artifact, stop);
                var rows = shards.ReadRows(file.Path, kept, 0, shard.Rows, withLines: true);
                written[i] = await shards.StoreAsync(
                    schema,
                    AddLabels(rows, first, kept, labels, groups[group], stop),
                    stop
                );
            }
        }
    }

    // Lazy, so that only one batch is in memory: keeping a shard's strings alive costs more than writing them.
    private static IEnumerable<DatasetBatch> AddLabels(
        IEnumerable<DatasetBatch> source,
        int first,
        List<DatasetColumn> kept,
        RowLabels labels,
        DatasetStatistics statistics,
        CancellationToken cancellationToken
    )
    {
        foreach (var read in source)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var start = first;
            first += read.Rows;

            int[] rows = [.. Enumerable.Range(start, read.Rows).Where(labels.IsKept)];
            if (rows.Length == 0)
                continue;

            var batch =
                rows.Length == read.Rows
                    ? read
                    : BatchRows.Where(read, kept, row => labels.IsKept(start + row));
            batch = batch with { Columns = [.. batch.Columns, .. labels.ToColumns(rows)] };
            statistics.Add(batch);
            yield return batch;
        }
    }
}
