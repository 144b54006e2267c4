using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Labeling;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Labeling;

/// <summary>Writes the shards of a labeled dataset: the source's rows in their splits, with the label columns.</summary>
public sealed class LabeledDatasetWriter(ILocalArtifacts artifacts, IDatasetShards shards)
{
    // Each thread holds one decoded shard in memory.
    private const int MaxThreads = 4;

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

        var parts = new WrittenShard?[source.Shards.Count];
        await Parallel.ForAsync(
            0,
            parts.Length,
            new ParallelOptions
            {
                CancellationToken = cancellationToken,
                MaxDegreeOfParallelism = Math.Min(Environment.ProcessorCount, MaxThreads),
            },
            async (i, stop) =>
            {
                var first = (int)source.Shards.Take(i).Sum(shard => shard.Rows);
                parts[i] = await WriteAsync(source.Shards[i], first, kept, schema, labels, stop);
            }
        );

        List<WrittenShard> written = [.. parts.OfType<WrittenShard>()];
        return new DatasetCommit
        {
            CommandId = commandId,
            Schema =
            [
                .. schema.Select(
                    (column, i) =>
                        column with
                        {
                            Nullable = written.Exists(part => part.Schema[i].Nullable),
                        }
                ),
            ],
            NewShards = [.. written.Select(part => part.Shard)],
            Splits = source.Splits with
            {
                StratifyBy = kept.Find(column => column.Name == source.Splits.StratifyBy)?.Name,
            },
            Statistics = written
                .Select(part => part.Statistics)
                .Aggregate(
                    (left, right) => DatasetStatistics.Combine(left, right, new StatisticsLimits())
                ),
        };
    }

    /// <summary>Returns null if none of the shard's rows are kept.</summary>
    private async Task<WrittenShard?> WriteAsync(
        DatasetShard source,
        int first,
        List<DatasetColumn> kept,
        List<DatasetColumn> schema,
        RowLabels labels,
        CancellationToken cancellationToken
    )
    {
        using var file = await artifacts.AcquireAsync(source.Artifact, cancellationToken);
        var batches = await ScoringCalls.OffPoolAsync(
            () =>
                AddLabels(
                    shards.ReadRows(file.Path, kept, 0, source.Rows, withLines: true),
                    first,
                    kept,
                    labels,
                    cancellationToken
                ),
            cancellationToken
        );
        if (batches.Count == 0)
            return null;

        var statistics = ScoringCalls.OffPoolAsync(
            () => Summarize(schema, batches),
            cancellationToken
        );
        var shard = await shards.StoreAsync(schema, batches, cancellationToken);
        var summary = await statistics;
        return new WrittenShard(
            [.. schema.Select((column, i) => column with { Nullable = summary.HasMissing(i) })],
            shard,
            summary.ToStatistics()
        );
    }

    private static List<DatasetBatch> AddLabels(
        IEnumerable<DatasetBatch> source,
        int first,
        List<DatasetColumn> kept,
        RowLabels labels,
        CancellationToken cancellationToken
    )
    {
        List<DatasetBatch> batches = [];
        foreach (var read in source)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var start = first;
            first += read.Rows;

            int[] rows =
            [
                .. Enumerable
                    .Range(start, read.Rows)
                    .Where(row => !labels.DropsRows || labels.IsLabeled(row)),
            ];
            if (rows.Length == 0)
                continue;

            var batch =
                rows.Length == read.Rows
                    ? read
                    : BatchRows.Where(read, kept, row => labels.IsLabeled(start + row));
            batches.Add(batch with { Columns = [.. batch.Columns, .. labels.ToColumns(rows)] });
        }
        return batches;
    }

    private static DatasetStatistics Summarize(
        List<DatasetColumn> schema,
        List<DatasetBatch> batches
    )
    {
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        batches.ForEach(statistics.Add);
        return statistics;
    }
}
