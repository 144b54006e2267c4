using Microsoft.Extensions.Options;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training;

/// <summary>Hands over the silo's work before shutdown. The cluster and HTTP are still up during <see cref="StoppingAsync"/>.</summary>
internal sealed partial class WorkerDrain(
    WorkerSupervisor supervisor,
    SlotHeartbeat heartbeat,
    IOptions<WorkerOptions> options,
    ILogger<WorkerDrain> logger
) : IHostedLifecycleService
{
    /// <inheritdoc/>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        var timeout = TimeSpan.FromSeconds(options.Value.HandOverTimeoutSeconds);
        LogDraining(timeout.TotalSeconds);
        await supervisor.DrainAsync(timeout, cancellationToken);
        await heartbeat.WithdrawSlotsAsync(cancellationToken);
        LogDrained();
    }

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(
        LogLevel.Information,
        "The silo is leaving: its workers have {Seconds} s to write a checkpoint and hand over"
    )]
    private partial void LogDraining(double seconds);

    [LoggerMessage(LogLevel.Information, "All workers handed over their runs")]
    private partial void LogDrained();
}
