using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Grains.Training;

internal static partial class TrainingRunLog
{
    [LoggerMessage(
        LogLevel.Information,
        "Attempt {Attempt} of run {Run} ended: {Outcome}; the run is {Phase}. {Error}"
    )]
    public static partial void LogAttemptEnded(
        this ILogger logger,
        string run,
        int attempt,
        AttemptOutcome outcome,
        WorkPhase phase,
        string error
    );

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run} could not delete its older checkpoints; will retry at the next checkpoint."
    )]
    public static partial void LogDropFailed(this ILogger logger, Exception error, string run);

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run}: attempt {Attempt} is fenced off by a newer one; this activation is stale and will deactivate."
    )]
    public static partial void LogFenced(
        this ILogger logger,
        Exception error,
        string run,
        int attempt
    );

    [LoggerMessage(
        LogLevel.Warning,
        "The model of run {Run} could not be registered; trying again in {Delay}."
    )]
    public static partial void LogRegisterFailed(
        this ILogger logger,
        Exception error,
        string run,
        TimeSpan delay
    );
}
