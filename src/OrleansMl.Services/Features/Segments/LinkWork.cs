using OrleansMl.Contracts.Artifacts;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>Links each segment of a view to those before it.</summary>
internal sealed class LinkWork(FeatureViews views, ViewFiles files)
    : IShardWork<ViewJob, ArtifactId[], SegmentLink>
{
    public string Kind => "view-links";

    public async Task<IShardWorker<ArtifactId[], SegmentLink>> OpenAsync(
        ViewJob job,
        CancellationToken cancellationToken
    )
    {
        var view = await views.FindAsync(job, isForServing: false, cancellationToken);
        return new ShardFunction<ArtifactId[], SegmentLink>(
            (segments, stop) => files.LinkAsync(view.Plan!, segments, stop)
        );
    }
}
