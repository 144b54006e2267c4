using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Services.Membership;
using OrleansMl.Storage.Operations.Failovers;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Reports a rollback of the database, and rids the silo of newer state. After a certain loss, a standalone silo exits, and an application's
/// silo is suspended until it has dropped its grains and caches. A possible loss concerns only a dead silo's grains, so caches suffice.
/// </summary>
internal sealed partial class RollbackRecovery(
    IRollbackDetector detector,
    IAuditLog audit,
    ICatalog catalog,
    IGrainFactory grains,
    IFatalErrorHandler fatal,
    ClusterLinks links,
    Lazy<LinkMonitor> monitor,
    IClusterMembershipService membership,
    DatabaseCaches caches,
    ILogger<RollbackRecovery> logger
) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private ClusterMembershipSnapshot? _watched;
    private DatabaseRollback? _recovering;
    private long _recordedAt;
    private DatabaseRollback? _audited;
    private Task _auditing = Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, TimeProvider.System);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            WatchMembers();
            var rollback = await TryUpdateAsync(stoppingToken);
            Report(stoppingToken);

            if (rollback is { IsCertain: true } && !links.IsSuspendable)
            {
                Exit(rollback);
                return;
            }

            if (rollback is not null)
                Recover(rollback);
        }
    }

    private void WatchMembers()
    {
        var snapshot = membership.CurrentSnapshot;
        if (ReferenceEquals(snapshot, _watched))
            return;

        var hasSiloDied = _watched?.Members.Values.Any(member =>
            member.Status == SiloStatus.Active
            && snapshot.GetSiloStatus(member.SiloAddress) is SiloStatus.Dead or SiloStatus.None
        );
        if (hasSiloDied is true)
            detector.NoteDeadSilo();
        _watched = snapshot;
    }

    private void Exit(DatabaseRollback rollback)
    {
        var reason =
            $"{rollback.Description} This silo may hold state that the database lacks, so it must restart.";
        SiloTelemetry.Rollback.Record(1);
        LogOutdated(reason);
        fatal.OnFatalException(this, reason);
    }

    private void Recover(DatabaseRollback rollback)
    {
        if (rollback != _recovering)
        {
            _recovering = rollback;
            _recordedAt = TimeProvider.System.GetTimestamp();
        }

        // Until the peers' reports are newer than the record, a peer's grain could fill the caches with lost state again.
        if (TimeProvider.System.GetElapsedTime(_recordedAt) < LinkView.BrokenAfter)
            return;
        if (rollback.IsCertain && !monitor.Value.IsQuiesced)
            return;

        foreach (var cache in caches.All)
            cache.DropCached();
        detector.NoteRecovery(rollback);
        LogRecovered();
    }

    private async Task<DatabaseRollback?> TryUpdateAsync(CancellationToken stop)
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

        links.Rollback = rollback;
        var isRecent = rollback.IsRecent(TimeProvider.System);
        SiloTelemetry.Rollback.Record(isRecent ? 1 : 0);
        if (isRecent && rollback != _audited && _auditing.IsCompleted)
        {
            _auditing = AuditAsync(rollback, stop);
            _auditing.Ignore();
        }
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
        await WakeJobsAsync(stop);
        _audited = rollback;
        LogRollback(rollback.Description);
    }

    // Otherwise a private job would pause, and any other continue, only at its next reminder.
    private async Task WakeJobsAsync(CancellationToken stop)
    {
        var running = new CatalogQuery(
            CatalogKinds.FederatedJob,
            [nameof(FederatedJobPhase.Running)]
        );
        foreach (var job in await catalog.ListAsync(running, stop))
            await grains.GetGrain<IFederatedJobGrain>(job.Key).GetAsync(stop);
    }

    [LoggerMessage(LogLevel.Warning, "{Description}")]
    private partial void LogRollback(string description);

    [LoggerMessage(LogLevel.Critical, "{Reason}")]
    private partial void LogOutdated(string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "This silo has dropped its state from before the database's rollback"
    )]
    private partial void LogRecovered();

    [LoggerMessage(LogLevel.Warning, "The database's rollback is not recorded yet: {Error}")]
    private partial void LogUnrecorded(string error);
}
