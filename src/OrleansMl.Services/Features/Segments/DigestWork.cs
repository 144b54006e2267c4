using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>Digests the shards of a view's table.</summary>
internal sealed class DigestWork(FeatureViews views, ViewFiles files)
    : IShardWork<ViewJob, DatasetShard, ShardDigest>
{
    public const string Name = "view-digests";

    public string Kind => Name;

    public async Task<IShardWorker<DatasetShard, ShardDigest>> OpenAsync(
        ViewJob job,
        CancellationToken cancellationToken
    )
    {
        var view = await views.FindAsync(job, isForServing: false, cancellationToken);
        return new ShardFunction<DatasetShard, ShardDigest>(
            (shard, stop) => files.DigestAsync(view, shard, stop)
        );
    }
}
