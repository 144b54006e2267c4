using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Services.Training;

namespace OrleansMl.Federated.Submission;

/// <summary>Manages the central warm-up run that trains a job's initial model from its configuration.</summary>
internal static class StartTraining
{
    public static string Run(string job) => $"{job}-start";

    /// <summary>Submits the run if it does not exist. Returns its model version, or null while it is training.</summary>
    /// <exception cref="InvalidInputException">The run ended without a version, or another run has its ID.</exception>
    public static async Task<ModelVersionId?> AdvanceAsync(
        IGrainFactory grains,
        RunSubmission runs,
        string job,
        string config,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<ITrainingRunGrain>(Run(job));
        var run = await grain.GetAsync(cancellationToken)
            // Access to the model was checked when the job was submitted.
            ?? await runs.SubmitAsync(
                config,
                Run(job),
                by: $"federated/{job}",
                priority: 0,
                reuse: false,
                requireModel: _ => { },
                cancellationToken
            );
        if (run.Spec.Config != config)
            throw new InvalidInputException(
                $"training run '{run.Id}' already exists with a different configuration. A federated job gets its initial weights from a run that is named after the job. Choose another name for the job."
            );
        return run switch
        {
            { Phase: TrainingRunPhase.Succeeded, Version: { } version } => version,
            {
                Phase: TrainingRunPhase.Succeeded
                    or TrainingRunPhase.Failed
                    or TrainingRunPhase.Cancelled
            } => throw new InvalidInputException(
                $"training run '{run.Id}' did not produce the federated job's initial weights. The run ended in phase '{run.Phase}'. {run.Error}"
            ),
            _ => null,
        };
    }

    /// <summary>Requeues the run if it belongs to this job and produced no version.</summary>
    public static async Task ResumeAsync(
        IGrainFactory grains,
        string job,
        string config,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<ITrainingRunGrain>(Run(job));
        if (
            await grain.GetAsync(cancellationToken)
                is { Phase: TrainingRunPhase.Failed or TrainingRunPhase.Cancelled } run
            && run.Spec.Config == config
        )
            await grain.ResumeAsync(cancellationToken);
    }

    /// <summary>Cancels the run if it exists and belongs to this job.</summary>
    public static async Task CancelAsync(
        IGrainFactory grains,
        string job,
        string config,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<ITrainingRunGrain>(Run(job));
        if (await grain.GetAsync(cancellationToken) is { } run && run.Spec.Config == config)
            await grain.CancelAsync(cancellationToken);
    }
}
