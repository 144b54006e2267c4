using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Grains.Training;

internal sealed partial class TrainingRunGrain
{
    [LoggerMessage(LogLevel.Information, "Accepted run {Run} on {Dataset} for {Accelerator}.")]
    private partial void LogSubmitted(
        TrainingRunId run,
        DatasetVersionId dataset,
        string accelerator
    );

    [LoggerMessage(
        LogLevel.Information,
        "Run {Run} began attempt {Attempt} on {Slot} from step {Step}."
    )]
    private partial void LogBegan(TrainingRunId run, int attempt, string slot, long step);

    [LoggerMessage(
        LogLevel.Information,
        "Attempt {Attempt} of run {Run} ended: {Outcome}; the run is {Phase}. {Error}"
    )]
    private partial void LogAttemptEnded(
        TrainingRunId run,
        int attempt,
        AttemptOutcome outcome,
        TrainingRunPhase phase,
        string error
    );

    [LoggerMessage(LogLevel.Information, "Run {Run} ended: {Phase}. {Error}")]
    private partial void LogEnded(TrainingRunId run, TrainingRunPhase phase, string error);

    [LoggerMessage(
        LogLevel.Warning,
        "The model of run {Run} could not be registered; trying again in {Delay}."
    )]
    private partial void LogRegisterFailed(Exception error, TrainingRunId run, TimeSpan delay);

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run} could not release its dataset; will retry at the next check."
    )]
    private partial void LogReleaseFailed(Exception error, TrainingRunId run);

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run} could not delete its older checkpoints; will retry at the next checkpoint."
    )]
    private partial void LogDropFailed(Exception error, TrainingRunId run);

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run} could not stop attempt {Attempt} on {Slot}; it will be stopped at its next report."
    )]
    private partial void LogStopFailed(
        Exception error,
        TrainingRunId run,
        int attempt,
        string slot
    );

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run} could not free the slot of attempt {Attempt}; the pool will free it from slot reports."
    )]
    private partial void LogFreeFailed(Exception error, TrainingRunId run, int attempt);

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run}: attempt {Attempt} is fenced off by a newer one; this activation is stale and will deactivate."
    )]
    private partial void LogFenced(Exception error, TrainingRunId run, int attempt);
}
