using System.Data.Common;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Events;

namespace OrleansMl.Storage.Events;

/// <summary>Trims topics periodically. Idempotent, so it runs on every silo.</summary>
internal sealed partial class EventUpkeep(
    IEventLog log,
    TimeProvider time,
    ILogger<EventUpkeep> logger
) : BackgroundService
{
    // Retention is measured in hours.
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                var trimmed = await log.TrimAsync(stoppingToken);
                if (trimmed > 0)
                    LogTrimmed(trimmed);
            }
            catch (Exception e) when (e is UnavailableException or DbException)
            {
                // The next pass retries.
                LogFailed(e);
            }
        }
    }

    [LoggerMessage(
        EventId = 4201,
        Level = LogLevel.Debug,
        Message = "{Count} events past their retention were removed"
    )]
    private partial void LogTrimmed(long count);

    [LoggerMessage(
        EventId = 4202,
        Level = LogLevel.Warning,
        Message = "Trimming topics failed and will be retried"
    )]
    private partial void LogFailed(Exception exception);
}
