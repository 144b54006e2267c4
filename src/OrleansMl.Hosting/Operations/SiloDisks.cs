using System.Data.Common;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using OrleansMl.Core.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>
/// Whether this silo can write where it has to. A full disk is one silo's trouble: it goes on answering, and leaves what needs room to
/// others. Looked at every few seconds. Thread-safe.
/// </summary>
internal sealed partial class SiloDisks(
    IReadOnlyList<DiskPlace> places,
    long minFreeBytes,
    TimeProvider time,
    ILogger<SiloDisks> logger
) : BackgroundService, IHealthCheck
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // What found no room frees its part of it, and would find none again.
    private static readonly TimeSpan Remembered = TimeSpan.FromMinutes(1);
    private readonly Lock _gate = new();
    private string? _problem;
    private string? _refused;
    private long _refusedAt;

    /// <summary>Raised when a problem came or went; must return at once.</summary>
    public event EventHandler? Changed;

    /// <summary>What is wrong, in words; null: nothing.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>Whether something failed because a disk of this silo is full, which is noted. A database's disk is everybody's trouble.</summary>
    public bool Refused(Exception error)
    {
        for (var e = error; e is not null; e = e.InnerException)
        {
            if (e is DbException)
                return false;
        }
        if (DiskSpace.FindFull(error) is not { } full)
            return false;
        Refused(full);
        return true;
    }

    /// <summary>Notes that something found no room.</summary>
    public void Refused(string error)
    {
        lock (_gate)
            (_refused, _refusedAt) = (error, time.GetTimestamp());
        Look();
    }

    /// <summary>Looks now.</summary>
    public void Look()
    {
        bool isNew;
        lock (_gate)
        {
            var before = _problem;
            // A little more than what was too little: runs that are handed over free some, and would be back at once.
            var wanted = before is null ? minFreeBytes : minFreeBytes + minFreeBytes / 4;
            string? problem = null;
            foreach (var place in places)
            {
                var (free, found) = place.Look(wanted);
                SiloTelemetry.DiskFree.Record(
                    free,
                    new KeyValuePair<string, object?>("place", place.Name)
                );
                problem ??= found;
            }
            if (_refused is { } refused && time.GetElapsedTime(_refusedAt) < Remembered)
                problem ??= refused;
            else
                _refused = null;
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
                // What is loaded is answered all the same.
                ? HealthCheckResult.Degraded($"The silo accepts no training runs: {problem}.")
                : HealthCheckResult.Healthy("The silo has enough free disk space.")
        );

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        // Some are made by what first writes there; one that is missing later on was taken away.
        foreach (var place in places)
            place.Make();
        Look();
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            Look();
    }

    [LoggerMessage(
        LogLevel.Error,
        "This silo is handing over its current runs and accepts no new runs until it can write to disk again: {Problem}"
    )]
    private partial void LogShort(string problem);

    [LoggerMessage(LogLevel.Information, "This silo can write to disk again and accepts runs")]
    private partial void LogBack();
}
