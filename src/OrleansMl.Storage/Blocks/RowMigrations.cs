using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Blocks;

/// <summary>Runs each <see cref="IRowMigration"/> once the upgrade is finished. The rows that are left are its only state, so it resumes anywhere.</summary>
internal sealed partial class RowMigrations(
    IEnumerable<IRowMigration> migrations,
    IClusterUpgrade upgrade,
    TimeProvider time,
    ILogger<RowMigrations> logger
) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    // A write that began before the finish may still add a row, and so may the restore of a backup.
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromMinutes(10);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var pause = Period;
        while (true)
        {
            await Task.Delay(pause, time, stoppingToken);
            pause = Period;
            try
            {
                if (!await upgrade.IsOpenAsync(stoppingToken) && !await MoveAllAsync(stoppingToken))
                    pause = IdlePeriod;
            }
            catch (Exception error) when (!stoppingToken.IsCancellationRequested)
            {
                LogFailed(error);
            }
        }
    }

    private async Task<bool> MoveAllAsync(CancellationToken cancellationToken)
    {
        var hasMoved = false;
        foreach (var migration in migrations)
        {
            var began = TimeProvider.System.GetTimestamp();
            while (await migration.MoveSomeAsync(cancellationToken))
            {
                // Requests need the same locks, and get them at least half of the time.
                hasMoved = true;
                var took = TimeProvider.System.GetElapsedTime(began);
                await Task.Delay(took, TimeProvider.System, cancellationToken);
                began = TimeProvider.System.GetTimestamp();
            }
        }

        if (hasMoved)
            LogMoved();
        return hasMoved;
    }

    [LoggerMessage(
        EventId = 4211,
        Level = LogLevel.Information,
        Message = "The predictions and events of earlier releases have been moved into blocks"
    )]
    private partial void LogMoved();

    [LoggerMessage(
        EventId = 4212,
        Level = LogLevel.Warning,
        Message = "Moving the predictions and events of earlier releases into blocks failed, and will resume"
    )]
    private partial void LogFailed(Exception exception);
}
