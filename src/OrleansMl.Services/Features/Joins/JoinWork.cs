using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Joins;

/// <summary>Joins the shards of a training set with their features.</summary>
internal sealed class JoinWork(
    IGrainFactory grains,
    FeatureViews views,
    IDatasetReader reader,
    IDatasetShards shards,
    ILocalArtifacts artifacts
) : IShardWork<JoinJob, DatasetShard, JoinedShard>
{
    public const string Name = "joins";

    public string Kind => Name;

    public async Task<IShardWorker<DatasetShard, JoinedShard>> OpenAsync(
        JoinJob job,
        CancellationToken cancellationToken
    )
    {
        var rows = await grains
            .GetGrain<IDatasetGrain>(job.Rows.Name)
            .GetVersionAsync(job.Rows.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset {job.Rows} was deleted.");
        List<JoinedView> joined = [];
        try
        {
            foreach (var (id, pins, columns, files) in job.Views)
            {
                var view = await views.FindAsync(
                    new FeatureSelection { View = id },
                    new FeaturePins(pins),
                    cancellationToken
                );
                joined.Add(
                    await views.JoinAsync(
                        view,
                        columns,
                        rows.Schema,
                        rows,
                        files,
                        cancellationToken
                    )
                );
            }
            return new ShardJoiner(rows.Schema, job.Time, joined, reader, shards, artifacts);
        }
        catch
        {
            joined.ForEach(view => view.Dispose());
            throw;
        }
    }
}
