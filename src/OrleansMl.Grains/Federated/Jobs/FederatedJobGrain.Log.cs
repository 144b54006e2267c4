using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Grains.Federated.Jobs;

internal sealed partial class FederatedJobGrain
{
    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} was submitted: initial model {Start}, strategy {Strategy}."
    )]
    private static partial void LogSubmitted(
        ILogger logger,
        string job,
        ModelVersionId? start,
        string strategy
    );

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} starts from the {Elements} shared parameters of {Start}."
    )]
    private static partial void LogPrepared(
        ILogger logger,
        string job,
        ModelVersionId start,
        long elements
    );

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "Federated job {Job}: round {Round} opens for {Target} devices with {Leaves} aggregators."
    )]
    private static partial void LogOpened(
        ILogger logger,
        string job,
        int round,
        int target,
        int leaves
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job} could not open its next round; will retry."
    )]
    private static partial void LogOpenFailed(ILogger logger, Exception error, string job);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job}: round {Round} failed: {Error}"
    )]
    private static partial void LogRoundFailed(ILogger logger, string job, int round, string error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job}: the task for round {Round} failed (retryable: {MayRetry}): {Error}"
    )]
    private static partial void LogWorkFailed(
        ILogger logger,
        string job,
        int round,
        string error,
        bool mayRetry
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job} could not complete its current step (job phase: {Phase}, round phase: {RoundPhase}); will retry."
    )]
    private static partial void LogAdvanceFailed(
        ILogger logger,
        Exception error,
        string job,
        FederatedJobPhase phase,
        RoundPhase roundPhase
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Aggregator {Leaf} did not confirm that it stopped accepting updates; will retry."
    )]
    private static partial void LogSealFailed(ILogger logger, Exception error, string leaf);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Federated job {Job} could not clean up after a round; will retry."
    )]
    private static partial void LogTidyFailed(ILogger logger, Exception error, string job);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} was changed by {By}; the change applies from the next round."
    )]
    private static partial void LogChanged(ILogger logger, string job, string by);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Federated job {Job} is {Phase}. {Error}"
    )]
    private static partial void LogEnded(
        ILogger logger,
        string job,
        FederatedJobPhase phase,
        string error
    );
}
