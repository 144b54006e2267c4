using Microsoft.Extensions.Options;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>
/// Stops this silo's workers and tasks once their leases may have been given to other silos. While all silos lack the database and reach
/// each other, no lease can be granted, so training continues.
/// </summary>
internal sealed partial class LeaseWatchdog(
    ClusterLinks links,
    Action stopWork,
    IOptions<TrainingPoolOptions> pool,
    ILogger<LeaseWatchdog> logger
) : IHostedService
{
    private bool _hasExpired;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        links.Updated += Check;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        links.Updated -= Check;
        return Task.CompletedTask;
    }

    private void Check(object? sender, EventArgs update)
    {
        var hadExpired = _hasExpired;
        _hasExpired = links.Status.Unconfirmed >= pool.Value.LeaseExpiry;
        if (hadExpired || !_hasExpired)
            return;

        LogExpired();
        stopWork();
    }

    [LoggerMessage(
        LogLevel.Warning,
        "This silo cannot confirm that it is still a member of the cluster, so it stops its workers and tasks. They resume from their checkpoints"
    )]
    private partial void LogExpired();
}
