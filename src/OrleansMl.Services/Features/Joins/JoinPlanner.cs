using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Joins;

/// <summary>Gives each shard of a training set a cache key that covers only the events that can affect its rows.</summary>
internal sealed class JoinPlanner(ShardJobs jobs, IDatasetReader reader, ILocalArtifacts artifacts)
{
    /// <param name="stored">The files of each view's root; null for predictions.</param>
    public async Task<ShardJob<JoinJob, DatasetShard>> PlanAsync(
        string task,
        TrainingSetDocument document,
        DatasetManifest rows,
        IReadOnlyList<SelectedView> views,
        IReadOnlyList<StoredView?> stored,
        CancellationToken stop
    )
    {
        var holder = HolderOf(document);
        var definition = Derivations.HashOf([
            $"{TrainingSetWork.Version} {document.Time}",
            .. rows.Schema.Select(ResolvedFeatureView.DescribeType),
            .. views.Select(view => HashSelection(view, task)),
        ]);

        // The warning about mixed keys depends on whether a key has an event at any time.
        bool[] needsAll =
        [
            .. views.Select(view =>
                view.View.Root is { Plan: { } plan }
                && JoinCounts.FindMixedKey(plan, view.Origin, rows.Schema) is not null
            ),
        ];
        var times = await FindTimesAsync(task, document, rows, views, stop);
        return new(
            task,
            new(
                rows.Id,
                document.Time,
                [
                    .. views.Select(
                        (view, i) =>
                            new JoinJob.Selection(
                                view.View.Id,
                                view.Pins,
                                view.Columns,
                                stored[i]?.Files
                            )
                    ),
                ]
            ),
            [
                .. rows.Shards.Zip(times, (shard, read) =>
                    new ShardInput<DatasetShard>(shard, KeyOf(shard, read), shard.Rows)
                ),
            ]
        )
        {
            Holder = holder,
        };

        string KeyOf(DatasetShard shard, TimeInterval read)
        {
            var events = stored.Select(
                (view, i) =>
                    RunDigest.Combine(
                        (view?.Runs ?? []).Where(run =>
                            needsAll[i] || run.Affects.Any(read.Overlaps)
                        )
                    )
            );
            return $"{definition} {shard.Artifact} {string.Join(',', events)}";
        }
    }

    /// <summary>Returns the holder of a training set's cached shards.</summary>
    public static string HolderOf(TrainingSetDocument document) => $"dataset/{document.Output}";

    private static string HashSelection(SelectedView selected, string task) =>
        Derivations.HashOf([
            selected.View.HashDefinition(),
            selected.View.LooksUpFeatures ? task : "",
            selected.Origin.OwnEventTime ?? "",
            .. selected.Origin.Keys,
            .. selected.Columns.SelectMany(column =>
                new[] { column.Feature!.Name, ResolvedFeatureView.DescribeType(column) }
            ),
        ]);

    private async Task<IEnumerable<TimeInterval>> FindTimesAsync(
        string task,
        TrainingSetDocument document,
        DatasetManifest rows,
        IReadOnlyList<SelectedView> views,
        CancellationToken stop
    )
    {
        if (!views.Any(view => view.View.IsTimed))
            return rows.Shards.Select(_ => TimeInterval.Always);

        HashSet<string?> names = [document.Time, .. views.Select(view => view.Origin.OwnEventTime)];
        DatasetColumn[] columns =
        [
            .. rows.Schema.Where(column =>
                column.Kind is ColumnKind.Date && names.Contains(column.Name)
            ),
        ];
        var key = Derivations.HashOf(columns.Select(column => column.Name));
        var job = new ShardJob<DatasetColumn[], DatasetShard>(
            task,
            columns,
            [
                .. rows.Shards.Select(shard => new ShardInput<DatasetShard>(
                    shard,
                    $"{key} {shard.Artifact}",
                    shard.Rows
                )),
            ]
        )
        {
            Holder = HolderOf(document),
            // Reading a column costs less than handing out the shard.
            Role = null,
        };
        return await jobs.RunAsync(new ReadTimesWork(reader, artifacts), job, stop)
            .Select(times => times.Interval)
            .ToListAsync(stop);
    }
}
