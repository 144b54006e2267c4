using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Operations;

namespace OrleansMl.Grains.Schedules;

/// <summary>
/// Wakes flows and schedules when the wall clock jumps ahead. Reminders count only the time that the machine is running, so after
/// an overnight suspend they would fire a night late.
/// </summary>
public sealed partial class ClockJumps(
    IGrainFactory grains,
    ICatalog catalog,
    TimeProvider time,
    ILogger<ClockJumps> logger
) : BackgroundService
{
    private const int PageSize = 1_000;
    private const int MaxParallelism = 8;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var clock = time.GetUtcNow();
        var stamp = time.GetTimestamp();
        var needsRetry = false;
        while (true)
        {
            await Task.Delay(Period, time, stoppingToken);
            var ahead = time.GetUtcNow() - clock - time.GetElapsedTime(stamp);
            clock = time.GetUtcNow();
            stamp = time.GetTimestamp();
            if (ahead > Period)
                LogJumped(ahead);
            else if (!needsRetry)
                continue;

            try
            {
                await WakeAsync<IFlowGrain>(CatalogKinds.Flow, stoppingToken);
                await WakeAsync<IBatchScheduleGrain>(CatalogKinds.BatchSchedule, stoppingToken);
                needsRetry = false;
            }
            catch (Exception error) when (!stoppingToken.IsCancellationRequested)
            {
                // The network may not be available yet just after the machine resumes.
                LogFailed(error);
                needsRetry = true;
            }
        }
    }

    private async Task WakeAsync<TGrain>(string kind, CancellationToken cancellationToken)
        where TGrain : IGrainWithStringKey
    {
        var count = PageSize;
        for (var offset = 0; count == PageSize; offset += count)
        {
            var rows = await catalog.ListAsync(
                new CatalogQuery(kind, [], Offset: offset, Limit: PageSize),
                cancellationToken
            );
            count = rows.Count;
            await Parallel.ForEachAsync(
                rows,
                new ParallelOptions
                {
                    MaxDegreeOfParallelism = MaxParallelism,
                    CancellationToken = cancellationToken,
                },
                async (row, token) =>
                    await grains
                        .GetGrain<TGrain>(row.Key)
                        .AsReference<IRemindable>()
                        .ReceiveReminder(nameof(ClockJumps), default, token)
            );
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "The clock has jumped ahead by {Ahead}: flows and schedules are checking for due runs"
    )]
    private partial void LogJumped(TimeSpan ahead);

    [LoggerMessage(
        LogLevel.Warning,
        "Flows and schedules could not be notified of a clock jump; trying again"
    )]
    private partial void LogFailed(Exception error);
}
