using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Core.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Checks the silo's writable directories every few seconds. With a full disk, the silo keeps serving and leaves work that needs space to other
/// silos. Thread-safe.
/// </summary>
internal sealed partial class SiloDisks(
    IReadOnlyList<DiskPlace> places,
    long minFreeBytes,
    TimeProvider time,
    ILogger<SiloDisks> logger
) : BackgroundService, IHealthCheck
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // Remember disk-full errors: the failed write frees its partial data, but a retry would fail again.
    private static readonly TimeSpan DiskFullRetention = TimeSpan.FromMinutes(1);
    private readonly Lock _gate = new();
    private string? _problem;
    private string? _diskFull;
    private long _diskFullAt;

    /// <summary>Raised when a problem appears or clears. Handlers must not block.</summary>
    public event EventHandler? Changed;

    /// <summary>A description of the current problem, or null.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>Checks whether an error was caused by a full local disk, and records it. Database errors are excluded, since they affect all silos.</summary>
    public bool RecordDiskFull(Exception error)
    {
        for (var e = error; e is not null; e = e.InnerException)
        {
            if (e is DbException)
                return false;
        }
        if (DiskSpace.FindFull(error) is not { } full)
            return false;
        RecordDiskFull(full);
        return true;
    }

    /// <summary>Records a disk-full error.</summary>
    public void RecordDiskFull(string error)
    {
        lock (_gate)
        {
            _diskFull = error;
            _diskFullAt = time.GetTimestamp();
        }
        Check();
    }

    /// <summary>Checks the disks now.</summary>
    public void Check()
    {
        bool isNew;
        lock (_gate)
        {
            var before = _problem;
            // Hysteresis: runs that are handed over free some space and would otherwise return immediately.
            var wanted = before is null ? minFreeBytes : minFreeBytes + minFreeBytes / 4;
            string? problem = null;
            foreach (var place in places)
            {
                var (free, found) = place.Check(wanted);
                SiloTelemetry.DiskFree.Record(
                    free,
                    new KeyValuePair<string, object?>("place", place.Name)
                );
                problem ??= found;
            }
            if (_diskFull is { } rejected && time.GetElapsedTime(_diskFullAt) < DiskFullRetention)
                problem ??= rejected;
            else
                _diskFull = null;
            Volatile.Write(ref _problem, problem);
            isNew = before is null != problem is null;
        }
        if (!isNew)
            return;
        if (Problem is { } now)
            LogShort(now);
        else
            LogBack();
        Changed?.Invoke(this, EventArgs.Empty);
    }

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    ) =>
        Task.FromResult(
            Problem is { } problem
                // Degraded, because loaded models are still served.
                ? HealthCheckResult.Degraded($"The silo accepts no training runs: {problem}.")
                : HealthCheckResult.Healthy("The silo has enough free disk space.")
        );

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        // Some directories are otherwise created on first write. Creating them now means that a missing one was removed.
        foreach (var place in places)
            place.Make();
        Check();
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            Check();
    }

    [LoggerMessage(
        LogLevel.Error,
        "This silo is handing over its current runs and accepts no new runs until it can write to disk again: {Problem}"
    )]
    private partial void LogShort(string problem);

    [LoggerMessage(LogLevel.Information, "This silo can write to disk again and accepts runs")]
    private partial void LogBack();
}
