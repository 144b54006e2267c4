using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets.Origins;
using OrleansMl.Core.Events;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Features;

/// <summary>Materializes the views' latest data into serving files and activates them atomically.</summary>
public sealed class PublishWork(
    IGrainFactory grains,
    FeatureViews views,
    ViewBuilder builder,
    ViewFiles viewFiles,
    IArtifactReferences references,
    IEventLog events,
    IProjects projects,
    Derivations derivations,
    TimeProvider time
) : IWork<PublishDocument, PublishResult>
{
    public const string Kind = "features";

    public static WorkTraits Traits =>
        new()
        {
            Title = "Publish features",
            SubjectPage = "features/{subject}",
            IsLeftover = true,
            // Publishing runs in the background and skips deleted views.
            ProtectsResources = false,
        };

    /// <inheritdoc/>
    public async Task<PublishResult> RunAsync(
        WorkContext<PublishDocument, PublishResult> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        var snapshots = grains.GetGrain<IFeatureSnapshotGrain>(IFeatureSnapshotGrain.Key);
        await WaitForAutomaticTaskAsync(work, snapshots, stop);
        var snapshot = await GrainRetry.CallAsync(snapshots.GetAsync, time, stop);
        var requested = work.Document.Views;
        foreach (var name in requested)
        {
            if (snapshot.Views.All(view => view.Name != name))
                throw new NotFoundException($"Feature view '{name}' was not found.");
        }
        List<PublishedView> wanted =
        [
            .. snapshot.Views.Where(view =>
                view.Dataset is not null
                && projects.OwnerOf(view.Name) == projects.OwnerOf(work.Id)
                && (requested.Count == 0 || requested.Contains(view.Name))
            ),
        ];
        List<PublishedView> made = [];
        List<string> errors = [];
        List<string> notes = [];
        foreach (var view in wanted)
        {
            var next = await PublishAsync(work, view, stop);
            if (next != view)
                made.Add(next);
            if (next.Facts?.Error is { } error)
                errors.Add($"{view.Id}: {error}");
            notes.AddRange((next.Facts?.Notes ?? []).Select(note => $"{view.Id}: {note.Text}"));
        }
        if (made.Count > 0)
            snapshot = await GrainRetry.CallAsync(() => snapshots.PublishAsync(made), time, stop);
        if (errors.Count > 0 && errors.Count == wanted.Count)
            throw new InvalidInputException(string.Join(' ', errors));
        return new PublishResult(
            snapshot.Number,
            [.. made.Where(view => view.Facts?.Error is null).Select(view => view.Id)],
            [.. errors, .. notes]
        );
    }

    // Saving a view starts a task, and clients then submit their own to wait for it. On two silos, both would build the view.
    private async Task WaitForAutomaticTaskAsync(
        WorkContext<PublishDocument, PublishResult> work,
        IFeatureSnapshotGrain snapshots,
        CancellationToken stop
    )
    {
        var project = projects.OwnerOf(work.Id);
        var id = await GrainRetry.CallAsync(() => snapshots.GetTaskAsync(project), time, stop);
        if (id is null || id == work.Id)
            return;

        // A queued task may be waiting for this task's slot.
        var automatic = grains.GetGrain<IWorkGrain>(id);
        var task = await GrainRetry.CallAsync(() => automatic.GetAsync(stop), time, stop);
        while (task is { Phase: WorkPhase.Running } && SharesView(task.Spec, work.Document))
        {
            var seen = task.Revision;
            task = await GrainRetry.CallAsync(() => automatic.WaitAsync(seen, stop), time, stop);
        }
    }

    private static bool SharesView(WorkSpec automatic, PublishDocument requested) =>
        requested.Views.Count == 0
        || JsonSerializer
            .Deserialize<PublishDocument>(automatic.Document, ContractsJson.Options)!
            .Views.Intersect(requested.Views)
            .Any();

    private async Task<PublishedView> PublishAsync(
        WorkContext<PublishDocument, PublishResult> work,
        PublishedView view,
        CancellationToken stop
    )
    {
        try
        {
            var met = await views.FindAsync(
                new FeatureSelection { View = view.Id },
                new FeaturePins(),
                stop
            );
            if (view.HasCurrentFile() && view.Table == met.Table!.Id)
                return view;
            await RequireSavedFeaturesAsync(view, met, stop);

            // Hold the served dataset version, because a starting silo rereads its columns. The hold also identifies orphaned files if this
            // process dies before the snapshot references them.
            var holder = HolderOf(view.Id, met.Table!.Id);
            await grains
                .GetGrain<IDatasetGrain>(met.Table.Id.Name)
                .HoldAsync(
                    new DatasetHold { Holder = holder, Version = met.Table.Id.Version },
                    stop
                );
            var (files, bytes, metadata, notes, _) = await builder.BuildAsync(
                work.Id,
                met,
                progress => work.ReportAsync(progress),
                stop
            );
            var isUnchanged =
                view.Table == met.Table.Id && await HasSameEventsAsync(view, files, stop);
            if (isUnchanged)
            {
                files = view.GetFiles();
                bytes = view.Facts!.Bytes;
            }
            await references.AddAsync(holder, [.. files.Distinct()], stop);
            FeatureTelemetry.CountUnusable(view.Name, view.Facts?.Notes ?? [], notes);

            return view with
            {
                File = files[0],
                LaterFiles = files.Count > 1 ? [.. files.Skip(1)] : null,
                Format = PublishedView.CurrentFormat,
                Table = met.Table!.Id,
                Next = met.Table.Events?.Next
                    // A table that has none of the topic's events yet.
                    ?? (
                        view.Topic is null
                            ? null
                            : $"{await events.ResolveAsync(view.Topic, "earliest", stop)}"
                    ),
                TriedAt = time.GetUtcNow(),
                Facts = new PublishedFeatures
                {
                    Snapshot = isUnchanged ? view.Facts!.Snapshot : 0,
                    Dataset = $"{met.Table.Id}",
                    At = isUnchanged ? view.Facts!.At : time.GetUtcNow(),
                    Notes = notes.Count > 0 ? notes : null,
                    Keys = metadata.Keys,
                    Rows = metadata.Events,
                    Bytes = bytes,
                    Newest =
                        met.IsTimed && metadata.Newest is { } newest
                            ? DateTimeOffset.UnixEpoch.AddTicks(
                                newest * TimeSpan.TicksPerMicrosecond
                            )
                            : null,
                },
            };
        }
        catch (Exception error)
            when (error
                    is InvalidInputException
                        or NotFoundException
                        or ConflictException
                        or AccessRefusedException
            )
        {
            // Continue with the other views. This one keeps serving its previous data.
            var known = view.Facts ?? new PublishedFeatures { Snapshot = 0 };
            return view with
            {
                TriedAt = time.GetUtcNow(),
                Facts = known with { Error = error.Message },
            };
        }
    }

    // A file in an outdated format stays if it has the right events. A topic's file also needs the identities that new events correct.
    private async Task<bool> HasSameEventsAsync(
        PublishedView view,
        IReadOnlyList<ArtifactId> built,
        CancellationToken stop
    )
    {
        if (view.GetFiles().SequenceEqual(built))
            return true;

        return view.Topic is null
            && view.GetFiles() is [var earlier]
            && built is [var later]
            && await viewFiles.HaveSameEventsAsync(earlier, later, stop);
    }

    // A view without a list of features takes every column, so a renamed column would break the models that read it.
    private async Task RequireSavedFeaturesAsync(
        PublishedView view,
        ResolvedFeatureView next,
        CancellationToken stop
    )
    {
        var saved = await grains
            .GetGrain<IFeatureViewGrain>(view.Name)
            .GetAsync(view.Version, stop);
        if (next.FindLost(saved?.Features ?? []) is not { } lost)
            return;

        var uses = await derivations.FindUsesAsync(LineageNodeIds.OfView(view.Id), stop);
        if (!uses.All(LineageStubs.IsPurged))
            throw new InvalidInputException(
                $"{next.Table!.Id} lacks the feature '{lost}', so the view keeps its published values for the models that read it. Import that column again, or save the view again and retrain them."
            );
    }

    /// <summary>Describes the work that the cluster submits by itself to publish views.</summary>
    internal static WorkSpec SpecOf(IEnumerable<string> views) =>
        new()
        {
            Kind = Kind,
            Document = JsonSerializer.Serialize(new { views }),
            SubmittedBy = "features",
            KeepFor = TimeSpan.FromHours(1),
        };

    /// <summary>Returns the holder ID for a table and the files materialized from it.</summary>
    internal static string HolderOf(string view, DatasetVersionId? table) =>
        $"feature/{view} of {table}";
}
