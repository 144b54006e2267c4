using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search.ModelTypes;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Features;
using OrleansMl.Services.Features.Joins;

namespace OrleansMl.Retraining.Backtests;

/// <summary>Prepares a backtest's rows as a run's submission would, but in local files instead of a dataset.</summary>
internal sealed class BacktestRows(
    FeatureViews views,
    IDatasetReader reader,
    IDatasetShards shards,
    ILocalArtifacts artifacts
)
{
    /// <summary>Joins each row with the features that were known at its time, through the same code as a training set.</summary>
    /// <param name="paths">The local files of the table's shards.</param>
    /// <param name="folder">Receives the joined shards.</param>
    public async Task<(DatasetManifest Rows, IReadOnlyList<string> Paths)> JoinAsync(
        BacktestPlan plan,
        IReadOnlyList<string> paths,
        string folder,
        CancellationToken stop
    )
    {
        var table = plan.Table;
        if (plan.Views.Count == 0)
            return (table, paths);

        List<JoinedView> opened = [];
        try
        {
            foreach (var (view, _, columns) in plan.Views)
                opened.Add(
                    await views.JoinAsync(view, columns, table.Schema, table, stored: null, stop)
                );

            DatasetColumn[] added = [.. opened.SelectMany(view => view.Columns)];
            DatasetColumn[] schema = [.. table.Schema, .. added];
            var joiner = new ShardJoiner(
                table.Schema,
                plan.Config.Time,
                opened,
                reader,
                shards,
                artifacts
            );
            var statistics = new DatasetStatistics(added, new StatisticsLimits());
            JoinCounts[] counts = [.. opened.Select(_ => new JoinCounts())];
            string[] joined =
            [
                .. paths.Select((_, i) => Path.Combine(folder, $"joined-{i}.parquet")),
            ];
            foreach (var (source, target) in paths.Zip(joined))
                await DedicatedThread.RunAsync(
                    () =>
                        shards.Write(target, schema, joiner.Join(source, statistics, counts, stop)),
                    stop
                );

            return (
                table with
                {
                    Schema = schema,
                    Statistics = JoinedStatistics.Of(
                        table.Statistics,
                        statistics.ToStatistics(),
                        new StatisticsLimits()
                    ),
                },
                joined
            );
        }
        finally
        {
            opened.ForEach(view => view.Dispose());
        }
    }

    /// <summary>Replaces <c>model_type: auto</c>.</summary>
    public async Task<TrainingConfig> ChooseModelTypeAsync(
        TrainingConfig config,
        DatasetManifest rows,
        IReadOnlyList<string> paths,
        CancellationToken stop
    ) =>
        config.ChoosesModelType
            ? await DedicatedThread.RunAsync(
                () =>
                    AutoModelType.Resolve(config, rows, columns =>
                        paths.SelectMany(path => reader.ReadShard(path, rows.Schema, columns))
                    ),
                stop
            )
            : config;
}
