using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Races;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Retraining.Steps;

/// <summary>Creates the versions of a cycle. Each has an ID that derives from its step's, so a repeated call returns the same version.</summary>
internal sealed class CycleTrainings(
    IGrainFactory grains,
    RunSubmission submission,
    TimeProvider time
)
{
    public async Task<bool> ExistsAsync(string id, CancellationToken stop) =>
        await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(stop) is not null;

    public Task CancelAsync(string id) =>
        AwaitedWork.CancelAsync(grains.GetGrain<ITrainingRunGrain>(id), time);

    public Task<TrainingRunSnapshot> SubmitAsync(
        StepCall call,
        string id,
        string yaml,
        CancellationToken stop
    ) => submission.SubmitAsync(yaml, id, call.By, priority: 0, reuse: false, _ => { }, stop);

    /// <summary>Waits for a training, and first submits it if it is new.</summary>
    /// <param name="write">Returns its configuration.</param>
    /// <exception cref="InvalidInputException">The training failed or was cancelled.</exception>
    public async Task<CycleVersion> TrainAsync(
        StepCall call,
        string id,
        Func<Task<string>> write,
        CancellationToken stop
    )
    {
        var submitted = await grains.GetGrain<ITrainingRunGrain>(id).GetAsync(stop)
            ?? await SubmitAsync(call, id, await write(), stop);
        var run = await AwaitedWork.FinishAsync(grains, submitted, time, stop);
        return run is { Phase: TrainingRunPhase.Succeeded, Version: { } version }
            ? new(version.Version, run.Spec.Dataset.Version, $"{run.Id}")
            : throw new InvalidInputException(run?.Error ?? "the training run was cancelled");
    }

    /// <summary>Returns the configuration that repeats the first training on other rows.</summary>
    public async Task<string> WriteTrainingAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        if (await WriteFineTuningAsync(cycle, rows, stop) is { } tuning)
            return tuning;

        var refit = CycleConfigs.OfTraining(
            cycle.Champion,
            rows,
            cycle.State.Config,
            refits: true,
            cycle.Policy.CandidateInputs
        );
        try
        {
            await submission.RequirePlannableAsync(refit, _ => { }, stop);
            return refit;
        }
        catch (InvalidInputException)
        {
            // Fine-tuned and distributed trainings cannot learn their held-out rows.
            return CycleConfigs.OfTraining(
                cycle.Champion,
                rows,
                cycle.State.Config,
                refits: false,
                cycle.Policy.CandidateInputs
            );
        }
    }

    /// <summary>
    /// Returns the configuration that fine-tunes an imported first version, which keeps what its own rows taught it. Null if there is none, if
    /// it cannot be fine-tuned, and for every second attempt, because those rows may also mislead.
    /// </summary>
    private async Task<string?> WriteFineTuningAsync(
        Cycle cycle,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        if (
            cycle.State.Progress.Attempts % 2 != 0
            || new Race(cycle).State.First is not { } number
            || await grains.GetGrain<IModelGrain>(cycle.Model).GetVersionAsync(number, stop)
                is not { Lineage: { Bundle: not null, IsRule: false } } imported
        )
            return null;

        var tuning = CycleConfigs.WithStart(
            CycleConfigs.OfTraining(
                cycle.Champion,
                rows,
                cycle.State.Config,
                refits: false,
                cycle.Policy.CandidateInputs
            ),
            imported.Id
        );
        try
        {
            await submission.RequirePlannableAsync(tuning, _ => { }, stop);
            return tuning;
        }
        catch (InvalidInputException)
        {
            return null;
        }
    }

    /// <summary>Registers a version again. The copy keeps its lineage, so an erasure finds it like the original.</summary>
    public async Task<CycleVersion> CopyAsync(
        StepCall call,
        string id,
        ModelVersionSnapshot original,
        DatasetManifest rows,
        CancellationToken stop
    )
    {
        var copy = await grains
            .GetGrain<IModelGrain>(original.Id.Name)
            .RegisterVersionAsync(
                new()
                {
                    CommandId = id,
                    Onnx = original.Onnx,
                    Weights = original.Weights,
                    Golden = original.Golden,
                    Signature = original.Signature,
                    Lineage = original.Lineage,
                    RowClass = original.RowClass,
                    Evaluations = original.Evaluations,
                    Judged = original.Judged,
                    Warnings = original.Warnings,
                    Unbatched = original.Unbatched,
                    RegisteredBy = call.By,
                    Notes = [$"A copy of {original.Id}, which the later versions did not beat."],
                },
                stop
            );

        // The original's run must outlive the copy, so the copy names one that does not exist.
        return new(copy.Id.Version, rows.Id.Version, id);
    }
}
