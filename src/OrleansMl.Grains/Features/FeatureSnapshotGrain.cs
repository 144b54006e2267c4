using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Features;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Features;

/// <summary>
/// The cluster's snapshot of features. A reminder wakes it each minute to look whether datasets have newer versions and topics more events;
/// then it has them published, as work of the cluster.
/// </summary>
[GrainType("feature-snapshot")]
internal sealed partial class FeatureSnapshotGrain(
    [PersistentState("feature-snapshot", GrainStorageNames.Default)]
        IPersistentState<FeatureSnapshotState> storage,
    IArtifactReferences references,
    IEventLog events,
    FeatureNotices notices,
    LongPoll polls,
    TimeProvider time,
    IGrainContext context,
    ILogger<FeatureSnapshotGrain> logger
) : Grain, IFeatureSnapshotGrain, IRemindable
{
    private const string Reminder = "look";

    // Events that silos hold in memory beside the file before a new one is made, and how long they hold fewer.
    private const long MostEvents = 100_000;
    private static readonly TimeSpan LongestHeld = TimeSpan.FromMinutes(10);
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

    public async Task WantAsync(string name, IReadOnlyList<PublishedView> versions)
    {
        var known = Snapshot.Views.Where(view => view.Name == name).ToList();
        List<PublishedView> next =
        [
            .. versions.Select(wanted =>
                known.FirstOrDefault(view => view.Version == wanted.Version) is { } there
                    ? there with
                    {
                        StaleAfter = wanted.StaleAfter,
                    }
                    : wanted
            ),
        ];
        if (next.SequenceEqual(known))
            return;
        await CommitAsync([.. Snapshot.Views.Where(view => view.Name != name), .. next]);
        foreach (var gone in known.Where(view => next.TrueForAll(n => n.Version != view.Version)))
            await ReleaseTablesAsync(gone);
        await LookAsync();
    }

    public async Task<FeatureSnapshot> PublishAsync(IReadOnlyList<PublishedView> views)
    {
        var before = Snapshot.Views;
        await CommitAsync([
            .. before.Select(view =>
                views.FirstOrDefault(made => made.Id == view.Id) is { } made
                // Of two that publish at a time the slower may have less.
                && !(made.Table?.Version < view.Table?.Version)
                    ? made with
                    {
                        StaleAfter = view.StaleAfter,
                        // A file that was recomputed to the same bytes keeps its snapshot.
                        Facts =
                            made.Facts!.Snapshot == 0
                                ? made.Facts with
                                {
                                    Snapshot = Snapshot.Number + 1,
                                }
                                : made.Facts,
                    }
                    : view
            ),
        ]);
        foreach (var view in views)
            await ReleaseTablesAsync(view);
        return Snapshot;
    }

    /// <summary>Lets go of tables that a view was published from before, and of their files, also of those that a dead silo left.</summary>
    private async Task ReleaseTablesAsync(PublishedView view)
    {
        if (view.Dataset is null)
            return;
        var needed = Snapshot.Views.FirstOrDefault(now => now.Id == view.Id);
        var dataset = GrainFactory.GetGrain<IDatasetGrain>(view.Dataset);
        var there = await dataset.GetAsync(CancellationToken.None);
        foreach (var hold in there?.Holds ?? [])
        {
            // A newer one is being published.
            if (
                !hold.Holder.StartsWith(
                    PublishWork.HolderOf(view.Id, null),
                    StringComparison.Ordinal
                ) || (needed is not null && !(hold.Version < needed.Table?.Version))
            )
                continue;
            await references.ReleaseAsync(hold.Holder, CancellationToken.None);
            await dataset.ReleaseAsync(hold.Holder, CancellationToken.None);
        }
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) => LookAsync();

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

    /// <summary>Has published what has newer data, unless that is being done.</summary>
    private async Task LookAsync()
    {
        if (Snapshot.Views.All(view => view.Dataset is null))
        {
            if (await this.GetReminder(Reminder) is { } reminder)
                await this.UnregisterReminder(reminder);
            return;
        }
        await this.RegisterOrUpdateReminder(Reminder, Period, Period);
        await TellStaleAsync();
        if (
            _state.Current.Work is { } running
            && await GrainFactory.GetGrain<IWorkGrain>(running).GetAsync(CancellationToken.None)
                is { } work
            && !WorkCourse.HasEnded(work.Phase)
        )
            return;
        HashSet<string> due = [];
        foreach (var view in Snapshot.Views)
        {
            if (await IsDueAsync(view))
                due.Add(view.Name);
        }
        if (due.Count == 0)
            return;
        var id = $"features-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..8]}";
        await _state.CommitAsync(_state.Current with { Work = id });
        await GrainFactory
            .GetGrain<IWorkGrain>(id)
            .SubmitAsync(PublishWork.SpecOf(due), CancellationToken.None);
    }

    private async Task<bool> IsDueAsync(PublishedView view)
    {
        if (view.Dataset is not { } dataset || (view.IsPinned && view.HasCurrentFile()))
            return false;
        var age = time.GetUtcNow() - view.TriedAt;
        // What couldn't be published isn't tried each minute.
        if (view.Facts?.Error is not null && age < LongestHeld)
            return false;
        if (!view.HasCurrentFile())
            return true;
        try
        {
            if (view.Topic is { } topic)
            {
                var end = await events.ResolveAsync(topic, "latest", CancellationToken.None);
                var more =
                    end.Next.Sum()
                    - (TopicPosition.TryParse(view.Next ?? "", out var next) ? next.Next.Sum() : 0);
                return more >= MostEvents || (more > 0 && age >= LongestHeld);
            }
            var there = await GrainFactory
                .GetGrain<IDatasetGrain>(dataset)
                .GetAsync(CancellationToken.None);
            return there is not null && there.LatestVersion != view.Table?.Version;
        }
        catch (NotFoundException)
        {
            // Its topic was deleted: what is there goes on to be answered.
            return false;
        }
    }

    private async Task TellStaleAsync()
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
            var (isStale, wasStale) = (stale.Contains(view.Id), known.Contains(view.Id));
            if (isStale != wasStale && !await notices.TryTellAsync(view, isStale))
                return;
        }
        await _state.CommitAsync(_state.Current with { Stale = stale });
    }

    [LoggerMessage(LogLevel.Information, "Feature snapshot {Number} has {Count} views.")]
    private partial void LogChanged(long number, int count);
}
