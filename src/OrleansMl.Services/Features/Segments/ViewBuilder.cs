using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features.Segments;

/// <summary>Stores a view in segments, and writes only those whose rows have changed.</summary>
public sealed class ViewBuilder(ShardJobs jobs, FeatureViews views, ViewFiles files)
{
    // Digesting this many rows is about as much work as joining one.
    private const int DigestedRowsPerRow = 8;

    /// <summary>Returns the holder of a view version's cached results.</summary>
    internal static string CacheHolderOf(string view) => $"feature/{view}";

    /// <summary>Returns the files of a view that reads a table. They are protected until the task's attempt ends.</summary>
    /// <param name="report">Receives the rows of the finished segments.</param>
    internal async Task<StoredView> BuildAsync(
        string task,
        ResolvedFeatureView view,
        Func<WorkProgress, Task>? report,
        CancellationToken stop
    )
    {
        DatasetShard[] shards = [.. view.Table!.Shards];
        var definition = view.HashDefinition();
        var digests = await jobs.RunAsync(
                new DigestWork(views, files),
                CreateJob(task, view, shards.Select(DigestInputOf)) with
                {
                    SizePerRow = DigestedRowsPerRow,
                },
                stop
            )
            .ToArrayAsync(stop);

        var tiers = SegmentTiers.Plan([.. shards.Select(shard => shard.Rows)]);
        var segments = await jobs.RunAsync(
                new SegmentWork(views, files),
                CreateJob(task, view, tiers.Select(SegmentInputOf)) with
                {
                    Report = report,
                },
                stop
            )
            .ToArrayAsync(stop);

        // Linking reads all earlier segments, which only this silo is sure to have.
        ArtifactId[] stored = [.. segments.Select(segment => segment.File)];
        var links = await jobs.RunAsync(
                new LinkWork(views, files),
                CreateJob(
                    task,
                    view,
                    Enumerable.Range(2, stored.Length - 1).Select(LinkInputOf)
                ) with
                {
                    Role = null,
                },
                stop
            )
            .ToArrayAsync(stop);
        return Combine(view, segments, links, [.. digests.SelectMany(digest => digest.Runs)]);

        ShardInput<DatasetShard> DigestInputOf(DatasetShard shard) =>
            new(
                shard,
                $"{definition} {shard.Artifact} {string.Join(',', shard.GetRuns().Select(run => run.Rows))}",
                shard.Rows
            );

        ShardInput<DatasetShard[]> SegmentInputOf(Range tier) =>
            new(
                shards[tier],
                $"{definition} {RunDigest.Combine(digests[tier].SelectMany(digest => digest.Runs))}",
                shards[tier].Sum(shard => shard.Rows)
            );

        ShardInput<ArtifactId[]> LinkInputOf(int count) =>
            new(stored[..count], $"{definition} {string.Join(',', stored[..count])}", Size: 1);
    }

    private static ShardJob<ViewJob, TShard> CreateJob<TShard>(
        string task,
        ResolvedFeatureView view,
        IEnumerable<ShardInput<TShard>> inputs
    ) => new(task, new(view.Id, view.Table!.Id), [.. inputs]) { Holder = CacheHolderOf(view.Id) };

    private static StoredView Combine(
        ResolvedFeatureView view,
        Segment[] segments,
        SegmentLink[] links,
        IReadOnlyList<RunDigest> runs
    )
    {
        FeatureFileMetadata[] parts = [.. segments.Select(segment => segment.Metadata)];
        var metadata = parts[0] with
        {
            Keys = parts.Sum(part => part.Keys) - links.Sum(link => link.Overlap.Keys),
            Events = parts.Sum(part => part.Events),
            Oldest = parts.Min(part => part.Oldest),
            Newest = parts.Max(part => part.Newest),
            Corrected =
                parts.Sum(part => part.Corrected) + links.Sum(link => link.Overlap.Corrected),
            SameTime = parts.Sum(part => part.SameTime) + links.Sum(link => link.Overlap.SameTime),
        };
        var skipped = segments.Aggregate(new SkippedRows(), (sum, segment) =>
            sum.Add(segment.Skipped)
        );
        return new StoredView(
            [
                segments[0].File,
                .. links.SelectMany((link, i) => link.GetFiles().Prepend(segments[i + 1].File)),
            ],
            segments.Sum(segment => segment.Bytes) + links.Sum(link => link.Bytes),
            metadata,
            FeatureViewNotes.Of(view.Plan!, view.Table!, skipped, metadata),
            runs
        );
    }
}
