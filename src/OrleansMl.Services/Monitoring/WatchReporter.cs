using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Monitoring;

/// <summary>Reports this silo's counts to the model grains and flushes logged requests, periodically and at shutdown.</summary>
internal sealed partial class WatchReporter(
    CallWatcher watcher,
    PayloadLog payloads,
    PredictionLog predictions,
    IGrainFactory grains,
    IOptions<WatchOptions> options,
    TimeProvider time,
    ILogger<WatchReporter> logger
) : BackgroundService
{
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        try
        {
            await ReportAsync(cancellationToken);
            await payloads.FlushAsync(all: true, cancellationToken);
            await predictions.FlushAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogStopped();
        }
    }

    /// <summary>Drains the queue and reports once.</summary>
    public async Task ReportAsync(CancellationToken cancellationToken)
    {
        // Describing photos and texts is too slow for the thread pool (invariant 4).
        if (watcher.Versions.Any(version => version.Counter is not { Profile.Described.Count: 0 }))
            await DedicatedThread.RunAsync(watcher.Drain, cancellationToken);
        else
            watcher.Drain();
        foreach (var version in watcher.Versions.ToList())
            await ReportAsync(version, cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        // Separate loops, so that a slow store does not delay reports.
        Task.WhenAll(
            time.RepeatAsync(options.Value.ReportPeriod, ReportAsync, stoppingToken),
            time.RepeatAsync(
                options.Value.ReportPeriod,
                token => payloads.FlushAsync(all: false, token),
                stoppingToken
            ),
            predictions.RunAsync(stoppingToken)
        );

    private async Task ReportAsync(
        WatchedVersionCounts version,
        CancellationToken cancellationToken
    )
    {
        if (
            version.Counter is not { } counter
            || counter.Report(watcher.Reporter) is not { } report
        )
            return;
        try
        {
            var receipt = await grains
                .GetGrain<IModelWatchGrain>(version.Version.Name)
                .ReportAsync(report, cancellationToken);
            if (receipt.Taken)
                counter.DropThrough(receipt.DurableThrough);
            else
                watcher.Forget(version.Version);
        }
        catch (NotFoundException)
        {
            // The version or its model was deleted.
            watcher.Forget(version.Version);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // The next report includes these counts.
            LogFailed(error.Message, version.Version.ToString());
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The monitoring statistics of {Version} could not be reported: {Error}"
    )]
    private partial void LogFailed(string error, string version);

    [LoggerMessage(LogLevel.Debug, "Model monitoring reports are stopping.")]
    private partial void LogStopped();
}
