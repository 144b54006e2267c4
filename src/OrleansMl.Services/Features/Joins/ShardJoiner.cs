using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Joins;

/// <summary>Copies a shard's rows with their features. Thread-safe.</summary>
/// <param name="schema">The rows' own columns.</param>
/// <param name="time">Their time column.</param>
internal sealed class ShardJoiner(
    IReadOnlyList<DatasetColumn> schema,
    string? time,
    IReadOnlyList<JoinedView> views,
    IDatasetReader reader,
    IDatasetShards shards,
    ILocalArtifacts artifacts
) : IShardWorker<DatasetShard, JoinedShard>
{
    private readonly DatasetColumn[] _added = [.. views.SelectMany(view => view.Columns)];
    private readonly string[] _names = [.. schema.Select(column => column.Name)];

    public async Task<JoinedShard> RunAsync(DatasetShard shard, CancellationToken cancellationToken)
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, cancellationToken);
        var statistics = new DatasetStatistics(_added, new StatisticsLimits());
        JoinCounts[] counts = [.. views.Select(_ => new JoinCounts())];
        var stored = await shards.StoreAsync(
            [.. schema, .. _added],
            Join(file.Path, statistics, counts, cancellationToken),
            cancellationToken
        );
        return new JoinedShard(stored, statistics.ToStatistics(), counts);
    }

    public void Dispose()
    {
        foreach (var view in views)
            view.Dispose();
    }

    /// <summary>Streams the rows of a local shard with their features. It blocks, so enumerate it on a dedicated thread.</summary>
    public IEnumerable<DatasetBatch> Join(
        string path,
        DatasetStatistics statistics,
        JoinCounts[] counts,
        CancellationToken stop
    )
    {
        var times = Array.IndexOf(_names, time);
        foreach (var batch in reader.ReadShard(path, schema, _names))
        {
            stop.ThrowIfCancellationRequested();
            var rows = new FeatureRequestRows(
                schema,
                batch.Columns,
                batch.Rows,
                times < 0 ? null : batch.Columns[times]
            );

            // Blocking is safe on the writer's dedicated thread. Only model predictions are asynchronous.
            ColumnBatch[] features =
            [
                .. views
                    .SelectMany(
                        (view, i) =>
                            view.ReadAsync(rows, counts[i], stop).AsTask().GetAwaiter().GetResult()
                    )
                    .Select(column =>
                        column.Vectors is null ? column : column with { Missing = null }
                    ),
            ];
            statistics.Add(new DatasetBatch(batch.Rows, batch.Splits, features));
            yield return new DatasetBatch(
                batch.Rows,
                batch.Splits,
                [.. batch.Columns, .. features]
            );
        }
    }
}
