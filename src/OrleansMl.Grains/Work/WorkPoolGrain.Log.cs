using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

internal sealed partial class WorkPoolGrain
{
    [LoggerMessage(LogLevel.Information, "Leased {Slot} to task {Work} ({Lease}).")]
    private partial void LogGranted(WorkKey work, string slot, string lease);

    [LoggerMessage(LogLevel.Information, "Started attempt {Attempt} of task {Work} on {Slot}.")]
    private partial void LogStarted(WorkKey work, int attempt, string slot);

    [LoggerMessage(
        LogLevel.Warning,
        "The lease of {Slot} by task {Work}, attempt {Attempt}, is lost: {Reason}."
    )]
    private partial void LogLeaseLost(WorkKey work, int attempt, string slot, string reason);

    [LoggerMessage(LogLevel.Warning, "Task {Work} could not be started on {Slot}.")]
    private partial void LogStartFailed(Exception error, WorkKey work, string slot);

    [LoggerMessage(
        LogLevel.Warning,
        "Task {Work} could not be notified that attempt {Attempt} is lost; will retry."
    )]
    private partial void LogNotifyFailed(Exception error, WorkKey work, int attempt);

    [LoggerMessage(
        LogLevel.Warning,
        "Task {Work} could not be stopped on {Slot}; it will be stopped at its next report."
    )]
    private partial void LogStopFailed(Exception error, WorkKey work, string slot);

    [LoggerMessage(LogLevel.Warning, "The pool's state could not be written; deactivating.")]
    private partial void LogSaveFailed(Exception error);

    [LoggerMessage(
        LogLevel.Warning,
        "The catalog could not be scanned for queued tasks; trying again."
    )]
    private partial void LogReconcileFailed(Exception error);

    [LoggerMessage(
        LogLevel.Information,
        "Task {Work} was {Phase} but the scheduler had no record of it; resuming the task."
    )]
    private partial void LogRepaired(WorkKey work, WorkPhase phase);

    [LoggerMessage(LogLevel.Warning, "Task {Work} could not be checked; trying again.")]
    private partial void LogRepairFailed(Exception error, WorkKey work);
}
