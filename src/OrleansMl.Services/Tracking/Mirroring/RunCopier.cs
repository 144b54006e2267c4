using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Training;
using OrleansMl.Services.Search;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Tracking.Mirroring;

/// <summary>Copies the current state of a training run or search to the experiment that is named after its model. Idempotent.</summary>
public sealed partial class RunCopier(
    IGrainFactory grains,
    ITrackingStore store,
    IResourceRows rows,
    ITrainingMetricsStore metrics,
    IProjects projects,
    IEnumerable<WorkKind> kinds,
    ILogger<RunCopier> logger
)
{
    private const int MaxCurvePoints = 1_000;
    private const string SearchSubmitter = "search/";

    private readonly ConcurrentDictionary<long, bool> _reportedExperiments = new();

    /// <summary>Copies a run. Returns false if that must wait because its experiment is deleted.</summary>
    internal Task<bool> CopyAsync(MirrorChange change, CancellationToken cancellationToken) =>
        change.Kind == CatalogKinds.TrainingRun
            ? CopyTrainingAsync(change.Key, cancellationToken)
            : CopySearchAsync(change.Key, cancellationToken);

    private async Task<bool> CopyTrainingAsync(string id, CancellationToken cancellationToken)
    {
        if (await FindRunAsync(id, cancellationToken) is not { } run)
            return true;

        if (
            await GetActiveExperimentAsync(
                run.Spec.Model,
                MirroredRunIds.OfTrainingRun(run.Id.Value),
                cancellationToken
            )
            is null
        )
            return false;

        List<MetricPoint> points = [];
        foreach (var series in MirroredTraining.CurveSeries)
            points.AddRange(
                await metrics.ReadAsync(run.Id, series, MaxCurvePoints, cancellationToken)
            );

        var search = run.Spec.SubmittedBy.StartsWith(SearchSubmitter, StringComparison.Ordinal)
            ? await FindSearchAsync(
                run.Spec.SubmittedBy[SearchSubmitter.Length..],
                cancellationToken
            )
            : null;
        var isNew =
            await store.FindRunAsync(MirroredRunIds.OfTrainingRun(id), cancellationToken) is null;
        var isStored = await StoreAsync(
            run.Spec.Model,
            [MirroredTraining.Of(run, points, search)],
            cancellationToken
        );
        if (isNew && await FindRunAsync(id, cancellationToken) is null)
            await DiscardAsync(MirroredRunIds.OfTrainingRun(id), cancellationToken);

        return isStored;
    }

    private async Task<bool> CopySearchAsync(string id, CancellationToken cancellationToken)
    {
        if (await FindSearchAsync(id, cancellationToken) is not { } search)
            return true;

        var state = MirroredSearch.StateOf(search);
        var best = state?.Run is { } run ? await FindRunAsync(run, cancellationToken) : null;
        var isNew =
            await store.FindRunAsync(MirroredRunIds.OfSearch(search), cancellationToken) is null;
        var isStored = await StoreAsync(
            state?.Model ?? ModelOf(search),
            MirroredSearch.Of(search, state, best),
            cancellationToken
        );
        if (isNew && await FindSearchAsync(id, cancellationToken) is null)
            await DiscardAsync(MirroredRunIds.OfSearch(search), cancellationToken);

        return isStored;
    }

    /// <summary>Removes a copy whose original was deleted while it was being written. A restore copies it again.</summary>
    private async Task DiscardAsync(string copy, CancellationToken cancellationToken)
    {
        await rows.TrashAsync(new(DeletionKinds.TrackedRun, copy), cancellationToken);
        await rows.PurgeAsync(new(DeletionKinds.TrackedRun, copy), cancellationToken);
    }

    private async Task<bool> StoreAsync(
        string model,
        IReadOnlyList<MirroredRun> runs,
        CancellationToken cancellationToken
    )
    {
        if (
            await GetActiveExperimentAsync(model, runs[0].Id, cancellationToken)
            is not { } experiment
        )
            return false;

        var stored = (
            await store.GetRunsAsync([.. runs.Select(run => run.Id)], cancellationToken)
        ).ToDictionary(run => run.Info.Id);
        foreach (var run in runs)
        {
            var copy = stored.GetValueOrDefault(run.Id);
            if (copy is null)
                await store.CreateRunAsync(
                    InfoOf(run, experiment),
                    run.ChangesSince(null)!,
                    cancellationToken
                );
            else if (!copy.Info.IsDeleted)
                await UpdateAsync(run, copy, cancellationToken);
        }

        return true;
    }

    private async Task UpdateAsync(
        MirroredRun run,
        TrackedRun copy,
        CancellationToken cancellationToken
    )
    {
        foreach (var (key, _) in copy.Tags)
        {
            if (run.Tags.TryGetValue(key, out var value) && value is null)
                await store.ChangeRunTagAsync(run.Id, key, _ => null, cancellationToken);
        }

        if (run.ChangesSince(copy) is { } batch)
            await store.LogAsync(run.Id, batch, cancellationToken);
    }

    private async Task<Experiment?> GetActiveExperimentAsync(
        string model,
        string runId,
        CancellationToken cancellationToken
    )
    {
        if (await GetExperimentAsync(model, runId, cancellationToken) is not { } experiment)
            return null;

        if (!experiment.IsDeleted)
        {
            _reportedExperiments.TryRemove(experiment.Id, out _);
            return experiment;
        }

        if (_reportedExperiments.TryAdd(experiment.Id, true))
            LogDeleted(model, experiment.Name, experiment.Id);
        return null;
    }

    [LoggerMessage(
        EventId = 4519,
        Level = LogLevel.Warning,
        Message = "New runs of model {Model} are missing from experiment tracking because experiment {Experiment} (ID {Id}) is deleted. Restore it to list them"
    )]
    private partial void LogDeleted(string model, string experiment, long id);

    // A run stays in its experiment even if a client has renamed that.
    private async Task<Experiment?> GetExperimentAsync(
        string model,
        string runId,
        CancellationToken cancellationToken
    )
    {
        if (await store.FindRunAsync(runId, cancellationToken) is { } run)
            return await store.FindExperimentAsync(run.ExperimentId, cancellationToken);

        return await store.FindExperimentAsync(model, cancellationToken)
            ?? await store.CreateExperimentAsync(
                projects.OwnerOf(model),
                model,
                artifactLocation: null,
                [],
                cancellationToken
            )
            ?? await store.FindExperimentAsync(model, cancellationToken);
    }

    private Task<TrainingRunSnapshot?> FindRunAsync(
        string id,
        CancellationToken cancellationToken
    ) => grains.GetGrain<ITrainingRunGrain>(id).GetAsync(cancellationToken);

    private async Task<WorkSnapshot?> FindSearchAsync(
        string id,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IWorkGrain>(id).GetAsync(cancellationToken)
            is { Spec.Kind: SearchWork.Kind } search
            ? search
            : null;

    private string ModelOf(WorkSnapshot search) =>
        kinds
            .First(kind => kind.Name == SearchWork.Kind)
            .GetUses(search.Spec.Document, [])
            .First(use => use.Kind == ResourceKind.Model)
            .Name;

    private static TrackedRunInfo InfoOf(MirroredRun run, Experiment experiment) =>
        new()
        {
            Id = run.Id,
            ExperimentId = experiment.Id,
            Project = experiment.Project,
            Name = run.Name,
            ArtifactUri = experiment.ArtifactUriOf(run.Id),
            UserId = run.User,
            StartTime = run.StartedAt.ToUnixTimeMilliseconds(),
        };
}
