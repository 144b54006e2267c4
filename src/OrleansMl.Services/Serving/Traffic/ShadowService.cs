using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Services.Serving.Traffic;

/// <summary>Runs shadows while the silo is up.</summary>
internal sealed partial class ShadowService(ShadowRunner runner, ILogger<ShadowService> logger)
    : BackgroundService
{
    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await runner.RunAsync(stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            LogStopped();
        }
    }

    [LoggerMessage(LogLevel.Debug, "Shadow traffic is stopping.")]
    private partial void LogStopped();
}
