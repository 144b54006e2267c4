using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Storage.Artifacts.Splitting;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Deletes unreferenced artifacts last stored before the grace period. Writers store an artifact and then reference it, both within that
/// period. Storing resets the age and deletion rechecks it atomically, so an artifact about to be referenced is never deleted.
/// </summary>
internal sealed partial class ArtifactCollector(
    IArtifactStore store,
    IArtifactReferences references,
    ArtifactCollectorOptions options,
    TimeProvider time,
    ILogger<ArtifactCollector> logger,
    SqlArtifactLayouts? layouts = null
) : BackgroundService
{
    private const int BatchSize = 500;
    private PeriodicTimer? _timer;

    public async Task<ArtifactCollection> CollectAsync(
        bool dryRun,
        CancellationToken cancellationToken
    )
    {
        var before = time.GetUtcNow() - TimeSpan.FromHours(options.GraceHours);
        var total = new ArtifactCollection(0, 0, 0, 0);
        var batch = new List<ArtifactInfo>(BatchSize);
        await foreach (var info in store.ListAsync(cancellationToken))
        {
            var young = info.StoredAt >= before;
            total = total with
            {
                Examined = total.Examined + 1,
                Young = total.Young + (young ? 1 : 0),
            };
            if (young)
                continue;
            batch.Add(info);
            if (batch.Count == BatchSize)
            {
                total = await CollectBatchAsync(batch, before, dryRun, total, cancellationToken);
                batch.Clear();
            }
        }
        total = await CollectBatchAsync(batch, before, dryRun, total, cancellationToken);
        if (!dryRun && layouts is not null)
            await layouts.DeleteUnreferencedAsync(before, cancellationToken);
        if (!dryRun && store is CachedArtifactStore cached)
            await cached.TrimAsync(references, only: null, cancellationToken);

        if (total.Deleted > 0)
            LogCollected(
                dryRun ? "would delete" : "deleted",
                total.Deleted,
                total.DeletedBytes,
                total.Examined
            );
        return total;
    }

    /// <summary>Starts the timer synchronously, so that the first interval does not depend on thread pool scheduling.</summary>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (!options.Enabled)
            return Task.CompletedTask;
        _timer = new PeriodicTimer(TimeSpan.FromMinutes(options.IntervalMinutes), time);
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        _timer?.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (await _timer!.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await CollectAsync(dryRun: false, stoppingToken);
            }
            catch (Exception e) when (e is IOException or UnavailableException or DbException)
            {
                // The store or database is unavailable. The next pass collects the same garbage.
                LogFailed(e);
            }
        }
    }

    private async Task<ArtifactCollection> CollectBatchAsync(
        List<ArtifactInfo> batch,
        DateTimeOffset before,
        bool dryRun,
        ArtifactCollection total,
        CancellationToken cancellationToken
    )
    {
        if (batch.Count == 0)
            return total;
        var unreferenced = await references.FindUnreferencedAsync(
            [.. batch.Select(info => info.Id)],
            cancellationToken
        );
        foreach (var info in batch.Where(info => unreferenced.Contains(info.Id)))
        {
            if (!dryRun && !await DeleteAsync(info, before, cancellationToken))
                continue;
            total = total with
            {
                Deleted = total.Deleted + 1,
                DeletedBytes = total.DeletedBytes + info.Bytes,
            };
        }
        return total;
    }

    private Task<bool> DeleteAsync(
        ArtifactInfo info,
        DateTimeOffset before,
        CancellationToken cancellationToken
    ) =>
        store is IArtifactExpiry expiry
            ? expiry.DeleteOlderAsync(info.Id, before, cancellationToken)
            : store.DeleteAsync(info.Id, cancellationToken);

    [LoggerMessage(
        EventId = 4131,
        Level = LogLevel.Information,
        Message = "Garbage collection {Did} {Count} artifacts ({Bytes} bytes) out of {Examined} in the store"
    )]
    private partial void LogCollected(string did, long count, long bytes, long examined);

    [LoggerMessage(
        EventId = 4132,
        Level = LogLevel.Warning,
        Message = "Garbage collection failed and will be retried at the next interval"
    )]
    private partial void LogFailed(Exception exception);
}
