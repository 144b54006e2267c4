using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Retraining;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;
using static System.FormattableString;

namespace OrleansMl.Services.Retraining;

/// <summary>
/// Updates the champion with the rows that it has not learned. A champion that knows another dataset, an erased person or labels that
/// were corrected is no basis for that, so the step then first trains one from scratch.
/// </summary>
internal sealed class UpdateStep(
    Cycles cycles,
    IGrainFactory grains,
    OutcomeDatasets datasets,
    RunSubmission submission,
    TimeProvider time
) : CycleStep<CycleStepDocument>(cycles, time)
{
    private const string BasisSuffix = "-basis";

    // An update gives its rows the last word. So few, compared with the previous update's, would be mostly noise.
    private const double MinBatchFraction = 0.1;

    public override string Name => RetrainingFlow.Update;

    public override IReadOnlyList<string> ResultFields => ["trained", "version", "run", "dataset"];

    public override async Task CancelAsync(string id)
    {
        foreach (var run in new[] { id + BasisSuffix, id })
            await AwaitedWork.CancelAsync(grains.GetGrain<ITrainingRunGrain>(run), Time);
    }

    protected override async Task<StepResult> RunAsync(
        StepCall call,
        Cycle cycle,
        CycleStepDocument document,
        CancellationToken stop
    )
    {
        var champion = cycle.Champion.Version.Id;
        var run = await grains.GetGrain<ITrainingRunGrain>(call.Id).GetAsync(stop);
        string? note = null;
        if (run is null)
        {
            cycle = await Cycles.ChangeAsync(
                cycle,
                state => StalledUpdates.Review(state, cycle.Snapshot, champion, Time.GetUtcNow()),
                stop
            );
            await Cycles.PublishAlertsAsync(cycle.Model, cycle.State, stop);
            var rows = await datasets.FindAsync(cycle.Dataset, version: null, stop)
                ?? throw new InvalidInputException(
                    $"The dataset '{cycle.Dataset}' was not found. Run the step '{RetrainingFlow.Collect}' first."
                );
            var flaw = await FindFlawAsync(cycle, cycle.Champion.Version, stop);
            if (await FindObstacleAsync(cycle, rows, flaw, stop) is { } obstacle)
                return Describe(new { trained = false }, [obstacle]);

            cycle = await Cycles.ChangeAsync(
                cycle,
                state =>
                    state with
                    {
                        Progress = state.Progress with { Attempts = state.Progress.Attempts + 1 },
                    },
                stop
            );
            var isOwn = cycle.Champion.Version.Lineage.Dataset!.Value.Name == cycle.Dataset;
            var start =
                isOwn && flaw is null ? champion : await PrepareBasisAsync(call, cycle, rows, stop);
            note = flaw is null ? null : $"Trained from scratch, because {champion} {flaw}.";
            run = await SubmitAsync(
                call,
                call.Id,
                start is { } basis
                    ? CycleConfigs.OfUpdate(cycle.Champion, rows, basis)
                    : await WriteTrainingAsync(cycle, rows, stop),
                stop
            );
        }

        var trained = await FinishAsync(cycle, run, stop);

        // The comparison would be with a version that someone has just chosen, perhaps to undo these very rows.
        var (_, served) = await Cycles.FindServedAsync(cycle.Model, stop);
        cycle = await Cycles.ChangeAsync(
            cycle,
            state => state with { Progress = state.Progress with { Dataset = trained.Dataset } },
            stop
        );
        if (served.Id.Version != cycle.State.Progress.Champion)
            return Describe(
                new { trained = false },
                [
                    Invariant(
                        $"Version {trained.Version} is not judged, because version {served.Id.Version} became the champion meanwhile."
                    ),
                ]
            );

        var version = new ModelVersionId(cycle.Model, trained.Version);
        return Describe(
            new
            {
                trained = true,
                version,
                run = call.Id,
                dataset = run.Spec.Dataset,
            },
            [note]
        ) with
        {
            By = $"run/{call.Id}",
        };
    }

    /// <summary>Returns why nothing is trained, or null.</summary>
    private async Task<string?> FindObstacleAsync(
        Cycle cycle,
        DatasetManifest rows,
        string? flaw,
        CancellationToken stop
    )
    {
        if (new ServingGate(cycle.Snapshot).FindSuspension(Cycles.Champion) is { } suspension)
            return $"New rows wait, because {suspension}.";

        var learned = Math.Max(cycle.LearnedThrough, cycle.State.Progress.Dataset);
        var needsRepair =
            flaw is not null && rows.Id.Version > learned && OutcomeColumns.CountOutcomes(rows) > 0;
        if (!needsRepair && rows.Shards.All(shard => shard.SinceVersion <= learned))
            return $"There were no new rows to learn, so {cycle.Champion.Version.Id} stays.";

        var added = rows.AddedAfter(cycle.LearnedThrough).Sum(range => range.Rows);
        var previous = rows
            .Shards.GetRuns()
            .Where(run =>
                run.SinceVersion == cycle.LearnedThrough
                && run.SinceVersion > cycle.State.SourceCopy
            )
            .Sum(run => run.Rows);
        if (
            flaw is null
            && added < Math.Min(MinBatchFraction * previous, cycle.State.CountNeeded(cycle.Policy))
        )
            return Invariant(
                $"The new rows wait for more, because {cycle.Champion.Version.Id} has just learned {previous:N0} rows."
            );

        var traffic = await grains.GetGrain<IModelTrafficGrain>(cycle.Model).GetAsync(stop);
        return traffic.Canary is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) }
            ? "The new rows wait for the end of the canary release."
            : null;
    }

    /// <summary>Returns what a version has learned that no update may continue from, or null.</summary>
    private async Task<string?> FindFlawAsync(
        Cycle cycle,
        ModelVersionSnapshot version,
        CancellationToken stop
    )
    {
        if (version.Lineage.Dataset!.Value.Name != cycle.Dataset)
            return null;
        if (await datasets.HasErasedRowsAsync(version, stop))
            return "has learned rows that were erased";
        return cycle.State.CorrectedAt >= (version.Judged?.AsOf ?? version.CreatedAt)
            ? "has learned many labels that were corrected"
            : null;
    }

    /// <summary>Returns a version without the champion's flaws that has yet to learn the last rows; null if no dataset version lacks only those.</summary>
    private async Task<ModelVersionId?> PrepareBasisAsync(
        StepCall call,
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        if (
            cycle.State.Progress.Basis is { } known
            && await grains.GetGrain<IModelGrain>(cycle.Model).GetVersionAsync(known, stop)
                is { } basis
            && await FindFlawAsync(cycle, basis, stop) is null
            && rows.Shards.Any(shard => shard.SinceVersion > basis.Lineage.Dataset!.Value.Version)
        )
            return basis.Id;

        if (
            rows.Parent is not { } parent
            || rows.Shards[^1].SinceVersion != rows.Id.Version
            || parent < cycle.State.SourceCopy
            || await datasets.FindAsync(cycle.Dataset, parent, stop) is not { } earlier
        )
            return null;

        var id = call.Id + BasisSuffix;
        var run = await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(stop)
            ?? await SubmitAsync(call, id, await WriteTrainingAsync(cycle, earlier, stop), stop);
        var trained = await FinishAsync(cycle, run, stop);
        await Cycles.ChangeAsync(
            cycle,
            state => state with { Progress = state.Progress with { Basis = trained.Version } },
            stop
        );
        return new ModelVersionId(cycle.Model, trained.Version);
    }

    private async Task<string> WriteTrainingAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        var refit = CycleConfigs.OfTraining(cycle.Champion, rows, cycle.State.Config, refits: true);
        try
        {
            await submission.RequirePlannableAsync(refit, _ => { }, stop);
            return refit;
        }
        catch (InvalidInputException)
        {
            // Fine-tuned and distributed trainings cannot learn their held-out rows.
            return CycleConfigs.OfTraining(cycle.Champion, rows, cycle.State.Config, refits: false);
        }
    }

    private Task<TrainingRunSnapshot> SubmitAsync(
        StepCall call,
        string id,
        string yaml,
        CancellationToken stop
    ) => submission.SubmitAsync(yaml, id, call.By, priority: 0, reuse: false, _ => { }, stop);

    private async Task<CycleVersion> FinishAsync(
        Cycle cycle,
        TrainingRunSnapshot submitted,
        CancellationToken stop
    )
    {
        var run = await AwaitedWork.FinishAsync(grains, submitted, Time, stop);
        if (run is not { Phase: TrainingRunPhase.Succeeded, Version: { } version })
            throw new InvalidInputException(run?.Error ?? "the training run was cancelled");

        var trained = new CycleVersion(version.Version, run.Spec.Dataset.Version, $"{run.Id}");
        await Cycles.ChangeAsync(
            cycle,
            state => state with { Versions = [.. state.Versions.Union([trained])] },
            stop
        );
        return trained;
    }
}
