using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Services.Training;

namespace OrleansMl.Services.Federated.Submission;

/// <summary>The training run that makes a job's start of its configuration: a central warm-up, as long as the configuration says.</summary>
internal static class StartTraining
{
    /// <summary>The run's id.</summary>
    public static string Run(string job) => $"{job}-start";

    /// <summary>Submits the run unless it is there; its version, or null while it trains.</summary>
    /// <exception cref="InvalidInputException">It ended without a version, or its name is another run's.</exception>
    public static async Task<ModelVersionId?> AdvanceAsync(
        IGrainFactory grains,
        RunSubmission runs,
        string job,
        string config,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<ITrainingRunGrain>(Run(job));
        var run =
            await grain.GetAsync(cancellationToken)
            // Who submitted the job was asked for its model.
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

    /// <summary>Queues the run again, if it is this job's and made no version.</summary>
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

    /// <summary>Cancels the run, if it is this job's and there.</summary>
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
