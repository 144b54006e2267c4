using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Federated.Jobs;

internal static partial class FederatedJobLog
{
    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} was submitted: initial model {Start}, strategy {Strategy}."
    )]
    public static partial void LogSubmitted(
        this ILogger logger,
        string job,
        ModelVersionId? start,
        string strategy
    );

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} starts with {Elements} shared parameters; initial version: {Start}."
    )]
    public static partial void LogPrepared(
        this ILogger logger,
        string job,
        ModelVersionId? start,
        long elements
    );

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "Federated job {Job}: round {Round} opens for {Target} devices with {Leaves} aggregators."
    )]
    public static partial void LogOpened(
        this ILogger logger,
        string job,
        int round,
        int target,
        int leaves
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job} could not open its next round; will retry."
    )]
    public static partial void LogOpenFailed(this ILogger logger, Exception error, string job);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job}: round {Round} failed: {Error}"
    )]
    public static partial void LogRoundFailed(
        this ILogger logger,
        string job,
        int round,
        string error
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job}: the task for round {Round} failed (retryable: {MayRetry}): {Error}"
    )]
    public static partial void LogWorkFailed(
        this ILogger logger,
        string job,
        int round,
        string error,
        bool mayRetry
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job} could not complete its current step (job phase: {Phase}, round phase: {RoundPhase}); will retry."
    )]
    public static partial void LogAdvanceFailed(
        this ILogger logger,
        Exception error,
        string job,
        FederatedJobPhase phase,
        RoundPhase roundPhase
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Aggregator {Leaf} did not confirm that it stopped accepting updates; will retry."
    )]
    public static partial void LogSealFailed(this ILogger logger, Exception error, string leaf);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job} could not clean up after a round; will retry."
    )]
    public static partial void LogTidyFailed(this ILogger logger, Exception error, string job);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} was changed by {By}; the change applies from the next round."
    )]
    public static partial void LogChanged(this ILogger logger, string job, string by);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} is {Phase}. {Error}"
    )]
    public static partial void LogEnded(
        this ILogger logger,
        string job,
        FederatedJobPhase phase,
        string error
    );
}
