using OrleansMl.Contracts.Datasets;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>Writes the segments of a view, each from consecutive shards.</summary>
internal sealed class SegmentWork(FeatureViews views, ViewFiles files)
    : IShardWork<ViewJob, DatasetShard[], Segment>
{
    public const string Name = "view-segments";

    public string Kind => Name;

    public async Task<IShardWorker<DatasetShard[], Segment>> OpenAsync(
        ViewJob job,
        CancellationToken cancellationToken
    )
    {
        var view = await views.FindAsync(job, isForServing: false, cancellationToken);
        return new ShardFunction<DatasetShard[], Segment>(
            (shards, stop) => files.StoreSegmentAsync(view, shards, stop)
        );
    }
}
