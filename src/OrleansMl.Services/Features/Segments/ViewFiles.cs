using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Expressions;
using OrleansMl.Core.Features;
using OrleansMl.Core.Features.Segments;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Features.Segments;

/// <summary>Writes and opens the files of views on this silo.</summary>
public sealed class ViewFiles(
    IGrainFactory grains,
    IDatasetReader reader,
    ILocalArtifacts artifacts,
    IArtifactStore store,
    IFeatureFiles files,
    IRowExpressions sql
)
{
    /// <summary>Opens stored files.</summary>
    /// <param name="mapped">Returns a file that is open already, or null.</param>
    internal async Task<OpenedView> OpenAsync(
        FeatureViewPlan plan,
        IReadOnlyList<ArtifactId> stored,
        Func<ArtifactId, IFeatureFile?>? mapped,
        CancellationToken stop
    )
    {
        List<IDisposable> leases = [];
        List<IFeatureFile> opened = [];
        try
        {
            foreach (var id in stored)
            {
                var lease = await artifacts.AcquireAsync(id, stop);
                leases.Add(lease);
                opened.Add(mapped?.Invoke(id) ?? files.Open(lease.Path));
            }
            return new(new FeatureSegments(opened, plan), leases);
        }
        catch
        {
            leases.ForEach(lease => lease.Dispose());
            throw;
        }
    }

    /// <summary>
    /// Opens the published files if they have the view's table, and otherwise writes a temporary one. It runs no shard job, so the shard
    /// of another job may call it.
    /// </summary>
    internal async Task<OpenedView> OpenAsync(ResolvedFeatureView view, CancellationToken stop)
    {
        var snapshot = await grains
            .GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key)
            .GetAsync();
        var published = snapshot.Views.FirstOrDefault(other =>
            other.Id == view.Id && other.Table == view.Table!.Id && other.HasCurrentFile()
        );
        try
        {
            if (published is not null)
                return await OpenAsync(view.Plan!, published.GetFiles(), mapped: null, stop);
        }
        catch (ArtifactNotFoundException)
        {
            // Newer files have just replaced them.
        }

        var writer = Create(view.Plan!, view.Table!.Rows);
        try
        {
            await WriteAsync(view, view.Table.Shards, writer, stop);
            return new(new FeatureSegments([files.Open(writer.FilePath)], view.Plan!), [writer]);
        }
        catch
        {
            writer.Dispose();
            throw;
        }
    }

    /// <summary>Checks whether two stored files have the same events; false if one is lost.</summary>
    internal async Task<bool> HaveSameEventsAsync(
        ArtifactId earlier,
        ArtifactId later,
        CancellationToken stop
    )
    {
        try
        {
            using var first = await artifacts.AcquireAsync(earlier, stop);
            using var second = await artifacts.AcquireAsync(later, stop);
            return await DedicatedThread.RunAsync(
                () =>
                    FileComparison.HaveSameEvents(files.Open(first.Path), files.Open(second.Path)),
                stop
            );
        }
        catch (ArtifactNotFoundException)
        {
            return false;
        }
    }

    internal async Task<ShardDigest> DigestAsync(
        ResolvedFeatureView view,
        DatasetShard shard,
        CancellationToken stop
    )
    {
        using var file = await artifacts.AcquireAsync(shard.Artifact, stop);

        return new(
            await DedicatedThread.RunAsync(
                () => new RunDigester(view.Plan!).Digest(shard, Read(view, file.Path)),
                stop
            )
        );
    }

    internal async Task<Segment> StoreSegmentAsync(
        ResolvedFeatureView view,
        IReadOnlyList<DatasetShard> shards,
        CancellationToken stop
    )
    {
        using var writer = Create(view.Plan!, shards.Sum(shard => shard.Rows));
        var (metadata, skipped) = await WriteAsync(view, shards, writer, stop);
        await using var file = File.OpenRead(writer.FilePath);
        var stored = await store.PutAsync(file, stop);
        return new(stored.Id, stored.Bytes, metadata, skipped);
    }

    /// <summary>Links the last of some segments to those before it.</summary>
    internal async Task<SegmentLink> LinkAsync(
        FeatureViewPlan plan,
        IReadOnlyList<ArtifactId> segments,
        CancellationToken stop
    )
    {
        using var opened = await OpenAsync(plan, segments, mapped: null, stop);
        using var writer = Create(plan, opened.Segments.Files.Sum(file => file.Metadata.Events));
        var linker = new SegmentLinker(opened.Segments.Files, plan);
        var overlap = await DedicatedThread.RunAsync(() => linker.Link(writer.Add, stop), stop);
        if (!overlap.HasCorrections)
            return new(overlap, File: null, Bytes: 0);

        await DedicatedThread.RunAsync(() => writer.Write(isComplete: true, stop), stop);
        await using var file = File.OpenRead(writer.FilePath);
        var stored = await store.PutAsync(file, stop);
        return new(overlap, stored.Id, stored.Bytes);
    }

    private IFeatureFileWriter Create(FeatureViewPlan plan, long events) =>
        files.Create(plan.Layout, events, byContent: plan.HasTopic);

    private IEnumerable<DatasetBatch> Read(ResolvedFeatureView view, string path) =>
        reader.ReadShard(
            path,
            view.Table!.Schema,
            [.. view.Plan!.Columns.Select(column => column.Name)]
        );

    private async Task<(FeatureFileMetadata, SkippedRows)> WriteAsync(
        ResolvedFeatureView view,
        IReadOnlyList<DatasetShard> shards,
        IFeatureFileWriter writer,
        CancellationToken stop
    )
    {
        using var rows = new SourceRowConverter(view.Plan!, sql);
        foreach (var shard in shards)
        {
            using var file = await artifacts.AcquireAsync(shard.Artifact, stop);
            await DedicatedThread.RunAsync(
                () =>
                {
                    foreach (var batch in Read(view, file.Path))
                    {
                        stop.ThrowIfCancellationRequested();
                        rows.Read(batch.Columns, batch.Rows, writer.Add);
                    }
                    return true;
                },
                stop
            );
        }
        return (
            await DedicatedThread.RunAsync(() => writer.Write(isComplete: false, stop), stop),
            rows.Skipped
        );
    }
}
