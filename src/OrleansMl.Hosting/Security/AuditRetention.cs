using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Operations;
using static System.FormattableString;

namespace OrleansMl.Hosting.Security;

/// <summary>Deletes expired audit entries at startup and every hour. Several silos may do so at once.</summary>
internal sealed partial class AuditRetention(
    IAuditLog log,
    TimeProvider time,
    IOptions<AuditOptions> options,
    ILogger<AuditRetention> logger
) : BackgroundService
{
    /// <summary>The most entries per transaction. Every audited change waits for SQLite's single writer.</summary>
    public const int BatchSize = 1_000;

    private const string Action = "audit.expire";
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);
    private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Deletes the expired entries, and records that it did.</summary>
    public async Task DeleteExpiredAsync(CancellationToken cancellationToken)
    {
        var days = options.Value.RetentionDays;
        if (days == 0)
            return;

        // Whole days expire together, so all silos share one cutoff and one pair of entries per day.
        var cutoff = new DateTimeOffset(
            time.GetUtcNow().UtcDateTime.Date.AddDays(-days),
            TimeSpan.Zero
        );
        var expired = await log.ListAsync(new AuditQuery(To: cutoff, Limit: 1), cancellationToken);
        if (expired.Count == 0)
            return;

        var entry = new AuditEntry(
            "rule retention",
            Action,
            "audit",
            AuditOutcome.Asked,
            $"entries before {cutoff:yyyy-MM-dd} are older than {AuditOptions.Section}:{nameof(AuditOptions.RetentionDays)} ({days})",
            Request: Invariant($"{Action}/{cutoff:yyyy-MM-dd}")
        );
        await log.RecordAsync(entry, cancellationToken);

        var total = 0L;
        while (await log.DeleteAsync(cutoff, BatchSize, cancellationToken) is > 0 and var deleted)
        {
            total += deleted;
            await Task.Delay(BatchPause, time, cancellationToken);
        }

        await log.RecordAsync(entry with { Outcome = AuditOutcome.Done }, cancellationToken);
        LogDeleted(total, cutoff);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await TryDeleteAsync(stoppingToken);
        await time.RepeatAsync(Period, TryDeleteAsync, stoppingToken);
    }

    private async Task TryDeleteAsync(CancellationToken cancellationToken)
    {
        try
        {
            await DeleteExpiredAsync(cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error);
        }
    }

    [LoggerMessage(LogLevel.Information, "Deleted {Count} audit entries from before {Cutoff}.")]
    private partial void LogDeleted(long count, DateTimeOffset cutoff);

    [LoggerMessage(
        LogLevel.Warning,
        "Expired audit entries could not be deleted; trying again in an hour."
    )]
    private partial void LogFailed(Exception error);
}
