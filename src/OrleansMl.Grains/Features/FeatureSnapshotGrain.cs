using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Features;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Training.Data;
using OrleansMl.Services.Work.Shards;
using static System.FormattableString;

namespace OrleansMl.Grains.Features;

/// <summary>
/// Maintains the cluster's feature snapshot. Every minute it checks for new dataset versions and topic events, and
/// submits a task that publishes them.
/// </summary>
[GrainType("feature-snapshot")]
internal sealed partial class FeatureSnapshotGrain(
    [PersistentState("feature-snapshot", GrainStorageNames.Default)]
        IPersistentState<FeatureSnapshotState> storage,
    IArtifactReferences references,
    IEventLog events,
    FeatureNotices notices,
    IProjects projects,
    LongPoll polls,
    TimeProvider time,
    IGrainContext context,
    ILogger<FeatureSnapshotGrain> logger
) : Grain, IFeatureSnapshotGrain, IRemindable
{
    private const string Reminder = "look";

    // Silos buffer new events in memory. The view's file is rebuilt when either limit is reached.
    private const long MaxBufferedEvents = 100_000;
    private static readonly TimeSpan MaxBufferTime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);
    private readonly DurableState<FeatureSnapshotState> _state = new(storage, context, logger);
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private FeatureSnapshot Snapshot => _state.Current.Snapshot;

    public Task<FeatureSnapshot> GetAsync() => Task.FromResult(Snapshot);

    public async Task<FeatureSnapshot> WaitAsync(long seen, CancellationToken cancellationToken)
    {
        if (Snapshot.Number == seen)
            await polls.WaitAsync(_changed.Task, LongPoll.Longest, cancellationToken);
        return Snapshot;
    }

    public Task<string?> GetTaskAsync(string project) =>
        Task.FromResult(_state.Current.GetTask(project));

    public async Task SetDesiredVersionsAsync(string name, IReadOnlyList<PublishedView> versions)
    {
        var known = Snapshot.Views.Where(view => view.Name == name).ToList();
        List<PublishedView> next =
        [
            .. versions.Select(wanted =>
                known.FirstOrDefault(view => view.Version == wanted.Version) is { } existing
                    ? existing with
                    {
                        StaleAfter = wanted.StaleAfter,
                    }
                    : wanted
            ),
        ];
        if (next.SequenceEqual(known))
            return;

        await CommitAsync([.. Snapshot.Views.Where(view => view.Name != name), .. next]);
        foreach (
            var removed in known.Where(view => next.TrueForAll(n => n.Version != view.Version))
        )
            await ReleaseTablesAsync(removed);
        await PublishDueViewsAsync();
    }

    public async Task<FeatureSnapshot> PublishAsync(IReadOnlyList<PublishedView> views)
    {
        await CommitAsync([.. Snapshot.Views.Select(view => MergePublished(view, views))]);
        foreach (var view in views)
            await ReleaseTablesAsync(view);
        return Snapshot;
    }

    private PublishedView MergePublished(PublishedView current, IReadOnlyList<PublishedView> views)
    {
        // Of two concurrent publications, the slower one may carry older data.
        var published = views.FirstOrDefault(view => view.Id == current.Id);
        if (published is null || published.Table?.Version < current.Table?.Version)
            return current;

        // A file that was recomputed to the same events keeps its snapshot number.
        var metadata = published.Facts!;
        if (metadata.Snapshot == 0)
            metadata = metadata with { Snapshot = Snapshot.Number + 1 };
        return published with { StaleAfter = current.StaleAfter, Facts = metadata };
    }

    /// <summary>Releases the tables and files of a view's earlier publications, including those left by a failed silo.</summary>
    private async Task ReleaseTablesAsync(PublishedView view)
    {
        if (view.Dataset is null)
            return;

        var needed = Snapshot.Views.FirstOrDefault(now => now.Id == view.Id);
        if (needed is null)
            await ShardCache.ClearAsync(
                references,
                ViewBuilder.CacheHolderOf(view.Id),
                CancellationToken.None
            );

        var dataset = GrainFactory.GetGrain<IDatasetGrain>(view.Dataset);
        var existing = await dataset.GetAsync(CancellationToken.None);
        foreach (var hold in existing?.Holds ?? [])
        {
            if (
                !hold.Holder.StartsWith(
                    PublishWork.HolderOf(view.Id, null),
                    StringComparison.Ordinal
                )
            )
                continue;

            // Keep the current table, and any newer one that is being published.
            if (needed is not null && !(hold.Version < needed.Table?.Version))
                continue;

            await references.ReleaseAsync(hold.Holder, CancellationToken.None);
            await dataset.ReleaseAsync(hold.Holder, CancellationToken.None);
        }
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) => PublishDueViewsAsync();

    private async Task CommitAsync(IReadOnlyList<PublishedView> views)
    {
        await _state.CommitAsync(
            _state.Current with
            {
                Snapshot = new FeatureSnapshot(Snapshot.Number + 1, views),
            }
        );

        var changed = _changed;
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.TrySetResult();
        LogChanged(Snapshot.Number, views.Count);
    }

    /// <summary>Submits a task that publishes the views with new data, unless one is already running.</summary>
    private async Task PublishDueViewsAsync()
    {
        if (Snapshot.Views.All(view => view.Dataset is null))
        {
            if (await this.GetReminder(Reminder) is { } reminder)
                await this.UnregisterReminder(reminder);
            return;
        }

        await this.RegisterOrUpdateReminder(Reminder, Period, Period);
        await NotifyStaleViewsAsync();

        // Each project gets its own task, because the task's result describes the views' data.
        foreach (var views in Snapshot.Views.ToLookup(view => projects.OwnerOf(view.Name)))
            await PublishDueViewsAsync(views.Key, views);
    }

    private async Task PublishDueViewsAsync(string project, IEnumerable<PublishedView> views)
    {
        if (
            _state.Current.GetTask(project) is { } running
            && await GrainFactory.GetGrain<IWorkGrain>(running).GetAsync(CancellationToken.None)
                is { } work
            && !WorkStateMachine.HasEnded(work.Phase)
        )
            return;

        HashSet<string> due = [];
        foreach (var view in views)
        {
            if (await IsDueAsync(view))
                due.Add(view.Name);
        }
        if (due.Count == 0)
            return;

        var id = projects.Qualify(
            project,
            Invariant(
                $"features-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..8]}"
            )
        );
        await _state.CommitAsync(_state.Current.WithTask(project, id));
        try
        {
            await GrainFactory
                .GetGrain<IWorkGrain>(id)
                .SubmitAsync(PublishWork.SpecOf(due), CancellationToken.None);
        }
        catch (OverloadedException error)
        {
            // One project's full queue must not fail another project's call.
            LogNotSubmitted(error, id);
        }
    }

    private async Task<bool> IsDueAsync(PublishedView view)
    {
        if (view.Dataset is not { } dataset || (view.IsPinned && view.HasCurrentFile()))
            return false;

        var age = time.GetUtcNow() - view.TriedAt;
        // Back off after a failed publication.
        if (view.Facts?.Error is not null && age < MaxBufferTime)
            return false;
        if (!view.HasCurrentFile())
            return true;

        try
        {
            if (view.Topic is { } topic)
            {
                var end = await events.ResolveAsync(topic, "latest", CancellationToken.None);
                var newEvents =
                    end.Next.Sum()
                    - (TopicPosition.TryParse(view.Next ?? "", out var next) ? next.Next.Sum() : 0);
                if (newEvents >= MaxBufferedEvents || (newEvents > 0 && age >= MaxBufferTime))
                    return true;
            }
            return await new ReplacedTables(GrainFactory, projects, time).IsReplacedAsync(
                view,
                CancellationToken.None
            );
        }
        catch (NotFoundException)
        {
            // The topic was deleted; keep serving the published data.
            return false;
        }
    }

    private async Task NotifyStaleViewsAsync()
    {
        var stale = Snapshot
            .Views.Where(view => view.StaleSince(time.GetUtcNow()) is not null)
            .Select(view => view.Id)
            .ToList();
        var known = _state.Current.Stale;
        if (stale.SequenceEqual(known))
            return;

        foreach (var view in Snapshot.Views)
        {
            var isStale = stale.Contains(view.Id);
            var wasStale = known.Contains(view.Id);
            if (isStale != wasStale && !await notices.TryPublishAsync(view, isStale))
                return;
        }

        await _state.CommitAsync(_state.Current with { Stale = stale });
    }

    [LoggerMessage(LogLevel.Information, "Feature snapshot {Number} has {Count} views.")]
    private partial void LogChanged(long number, int count);

    [LoggerMessage(
        LogLevel.Warning,
        "Task {Task}, which publishes feature views, was rejected; will retry in a minute."
    )]
    private partial void LogNotSubmitted(Exception error, string task);
}
