using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Rows;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Work;

namespace OrleansMl.Retraining.Steps;

/// <summary>
/// Appends a topic's events to the champion's dataset, and trains an update on the new rows. The dataset records its position in the
/// topic, and the run has the step's ID, so a repetition adds neither a row nor a version.
/// </summary>
internal sealed class LearnEventsStep(
    IGrainFactory grains,
    Cycles cycles,
    TopicCycles topics,
    OutcomeDatasets datasets,
    IOutcomeRowStore store,
    CycleTrainings trainings,
    TimeProvider time
) : RetrainingStep<CycleStepDocument>(time)
{
    public override string Name => RetrainingFlow.LearnEvents;

    public override StepData Data => StepData.Learned;

    public override IReadOnlyList<string> ResultFields => TrainedFields;

    public override Task CancelAsync(string id) => trainings.CancelAsync(id);

    protected override async Task<StepResult> AttemptAsync(
        StepCall call,
        CycleStepDocument document,
        CancellationToken stop
    )
    {
        var model = document.Model;
        var run = await grains.GetGrain<ITrainingRunGrain>(call.Id).GetAsync(stop);
        string? note = null;
        if (run is null)
        {
            await cycles.KeepChampionAsync(model, call.By, stop);
            var cycle = await topics.CollectAsync(await topics.OpenAsync(model, stop), stop);
            if (cycle is not { Obstacle: null, HasNews: true })
                return NotTrained(
                    cycle.Obstacle
                        ?? $"There were no new events to learn, so {cycle.Champion.Version.Id} stays."
                );

            note = await DescribeStartAsync(cycle, stop);
            run = await SubmitAsync(call, cycle, stop);
        }

        var ended = await AwaitedWork.FinishAsync(grains, run, Time, stop);
        if (ended is not { Phase: TrainingRunPhase.Succeeded, Version: { } version })
        {
            await store.ChangeStateAsync(
                model,
                state => state with { FailedRuns = [.. state.FailedRuns.Union([call.Id])] },
                stop
            );
            throw new InvalidInputException(ended?.Error ?? "the training run was cancelled");
        }

        var dataset = run.Spec.Dataset;
        var trained = new CycleVersion(version.Version, dataset.Version, call.Id);
        var stored = await store.ChangeStateAsync(
            model,
            state =>
                state with
                {
                    Versions = [.. state.Versions.Union([trained])],
                    Progress = state.Progress with { Basis = version.Version },
                },
            stop
        );

        var (_, served) = await cycles.FindServedAsync(model, stop);
        if (served.Id.Version != stored.Progress.Champion)
            return Superseded(version.Version, served.Id.Version);

        return Trained(version, call.Id, dataset, [note, .. ended.Notes]) with
        {
            By = $"run/{call.Id}",
        };
    }

    private async Task<string?> DescribeStartAsync(TopicCycle cycle, CancellationToken stop)
    {
        if (cycle.Start?.Lineage.Dataset is not { } id)
            return $"Trained from scratch, because {cycle.Champion.Version.Id} has learned rows that were erased.";

        var earlier = await datasets.FindAsync(id.Name, id.Version, stop);
        var converted = ListTexts(cycle.Rows).Except(ListTexts(earlier ?? cycle.Rows)).ToList();
        return converted.Count == 0
            ? null
            : $"The IDs in {string.Join(" and ", converted)} are strings from now on, because an event has one that is not an integer.";

        static IEnumerable<string> ListTexts(DatasetManifest rows) =>
            rows
                .Schema.Where(column => column.Kind is ColumnKind.Text)
                .Select(column => $"'{column.Name}'");
    }

    private async Task<TrainingRunSnapshot> SubmitAsync(
        StepCall call,
        TopicCycle cycle,
        CancellationToken stop
    )
    {
        var champion = cycle.Champion.Version.Id;
        await store.ChangeStateAsync(
            champion.Name,
            state =>
                state.Progress.Champion == champion.Version
                    ? state
                    : state with
                    {
                        Progress = new() { Champion = champion.Version },
                    },
            stop
        );
        var yaml = CycleConfigs.OfEvents(cycle.Champion, cycle.Rows.Id, cycle.Start?.Id);
        return await trainings.SubmitAsync(call, call.Id, yaml, stop);
    }
}
