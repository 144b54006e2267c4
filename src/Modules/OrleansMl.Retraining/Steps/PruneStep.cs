using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Reporting;
using OrleansMl.Retraining.Rows;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Flows;

namespace OrleansMl.Retraining.Steps;

/// <summary>Purges the old versions and flow runs that cycles created. Versions that users trained, pinned or gave an alias stay.</summary>
internal sealed class PruneStep(
    IGrainFactory grains,
    Cycles cycles,
    IOutcomeRowStore store,
    Lazy<IDeletions> deletions,
    OutcomeDatasets datasets,
    LoopEvents events,
    TimeProvider time
) : RetrainingStep<PruneDocument>(time)
{
    private const int KeptRuns = 30;
    private const int KeptFailedRuns = 5;

    public override string Name => RetrainingFlow.Prune;

    public override IReadOnlyList<string> ResultFields => ["deleted"];

    protected override async Task<StepResult> AttemptAsync(
        StepCall call,
        PruneDocument document,
        CancellationToken stop
    )
    {
        var (model, champion) = await cycles.FindServedAsync(document.Model, stop);
        var known = await store.GetStateAsync(model.Name, stop);

        // The previous champion is the target of a rollback.
        HashSet<int?> needed =
        [
            .. model.Aliases.Values,
            .. model.RowClasses?.Earlier.Select(each => each.Version) ?? [],
            model.History.FirstOrDefault(move => move.Alias == Cycles.Champion)?.From,
            known.Progress.Champion == champion.Id.Version ? known.Progress.Basis : null,
        ];
        if (
            (await grains.GetGrain<IModelServingGrain>(model.Name).GetAsync(stop)).Policy is
            { Retraining: not null } policy
        )
            needed.UnionWith(
                ExplainablePeriod
                    .FindServed(model, policy, Time.GetUtcNow())
                    .Take(document.KeepServed)
                    .Cast<int?>()
            );

        List<CycleVersion> pruned =
        [
            .. known.Versions.SkipLast(document.Keep).Where(each => !needed.Contains(each.Version)),
        ];
        if (!TopicTask.AppliesTo(champion))
            await events.ArchiveAsync(model, pruned, stop);

        List<int> deleted = [];
        foreach (var old in pruned)
        {
            if (
                !await TryPurgeAsync(
                    new ResourceRef(DeletionKinds.Model, model.Name).At(old.Version),
                    call,
                    stop
                )
            )
                continue;

            await TryPurgeAsync(new ResourceRef(DeletionKinds.Run, old.Run), call, stop);
            deleted.Add(old.Version);
        }

        var runs = known.Runs.Union([call.Run]).ToList();
        foreach (var run in runs.SkipLast(KeptRuns))
            await TryPurgeAsync(new ResourceRef(DeletionKinds.Task, run), call, stop);

        foreach (var run in known.FailedRuns.SkipLast(KeptFailedRuns))
            await TryPurgeAsync(new ResourceRef(DeletionKinds.Run, run), call, stop);

        await store.ChangeStateAsync(
            model.Name,
            state =>
                state with
                {
                    Versions = [.. state.Versions.ExceptBy(deleted, each => each.Version)],
                    Runs = [.. runs.TakeLast(KeptRuns)],
                    FailedRuns = [.. state.FailedRuns.TakeLast(KeptFailedRuns)],
                },
            stop
        );
        foreach (var dataset in RetrainingNames.Datasets(model.Name))
            await datasets.PruneAsync(
                dataset,
                model.Name,
                dataset == RetrainingNames.Dataset(model.Name)
                    ? known.Schema.Retired.Select(each => each.Dataset)
                    : [],
                stop
            );
        return Describe(new { deleted }, []);
    }

    /// <summary>Returns false if the resource is in use or pinned.</summary>
    private async Task<bool> TryPurgeAsync(
        ResourceRef resource,
        StepCall call,
        CancellationToken stop
    )
    {
        try
        {
            await deletions.Value.DeleteAsync(
                resource,
                new DeleteOptions { Purge = true },
                call.By,
                stop
            );
            return true;
        }
        catch (Exception error) when (error is ConflictException or NotFoundException)
        {
            return error is NotFoundException;
        }
    }
}
