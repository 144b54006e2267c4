using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Reports a rollback of the database, and ends the silo that saw it. Only a restart drops every grain, cache and loaded model that is
/// newer than the database. An application's process is never ended; its silo stays suspended.
/// </summary>
internal sealed partial class RollbackRecovery(
    IRollbackDetector detector,
    IAuditLog audit,
    IFatalErrorHandler fatal,
    ClusterLinks links,
    ILogger<RollbackRecovery> logger
) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private DatabaseRollback? _audited;
    private Task _auditing = Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, TimeProvider.System);
        string? outdated = null;
        while (outdated is null && await timer.WaitForNextTickAsync(stoppingToken))
        {
            outdated = await TryUpdateAsync(stoppingToken);
            Report(stoppingToken);
        }

        SiloTelemetry.Rollback.Record(1);
        LogOutdated(outdated);
        if (!links.IsSuspendable)
            fatal.OnFatalException(this, outdated);
    }

    private async Task<string?> TryUpdateAsync(CancellationToken stop)
    {
        try
        {
            return await detector.UpdateAsync(stop);
        }
        catch (Exception error) when (!stop.IsCancellationRequested)
        {
            LogUnrecorded(error.Message);
            return null;
        }
    }

    private void Report(CancellationToken stop)
    {
        if (detector.Latest is not { } rollback)
            return;

        var isRecent = rollback.IsRecent(TimeProvider.System);
        SiloTelemetry.Rollback.Record(isRecent ? 1 : 0);
        if (isRecent && rollback != _audited && _auditing.IsCompleted)
            (_auditing = AuditAsync(rollback, stop)).Ignore();
    }

    // Every silo writes the same idempotent entry, so it needs no coordination.
    private async Task AuditAsync(DatabaseRollback rollback, CancellationToken stop)
    {
        await audit.RecordAsync(
            new AuditEntry(
                AuditEntry.System,
                "database.rollback",
                "database",
                AuditOutcome.Done,
                rollback.Description,
                Request: $"rollback-{rollback.To.UtcTicks}"
            ),
            stop
        );
        _audited = rollback;
        LogRollback(rollback.Description);
    }

    [LoggerMessage(LogLevel.Warning, "{Description}")]
    private partial void LogRollback(string description);

    [LoggerMessage(LogLevel.Critical, "{Reason}")]
    private partial void LogOutdated(string? reason);

    [LoggerMessage(LogLevel.Warning, "The database's rollback is not recorded yet: {Error}")]
    private partial void LogUnrecorded(string error);
}
