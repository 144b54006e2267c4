using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Storage.Artifacts;

/// <summary>
/// Warns once when a silo that cannot fetch artifacts from other silos is no longer alone in its cluster. This is not an error, because
/// the silos' folders may be one shared folder.
/// </summary>
internal sealed partial class IsolatedStoreWarning(
    LocalArtifactStore store,
    TimeProvider time,
    ILogger<IsolatedStoreWarning> logger,
    IArtifactPeers? peers = null
) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    /// <summary>Logs the warning if the cluster has other silos, and returns whether it did.</summary>
    internal async Task<bool> TryWarnAsync(CancellationToken cancellationToken)
    {
        if (peers is null || (await peers.GetAsync(cancellationToken)).Count == 0)
            return false;

        LogIsolated(store.Root);
        return true;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (await TryWarnAsync(stoppingToken))
                return;
        }
    }

    [LoggerMessage(
        EventId = 4124,
        Level = LogLevel.Warning,
        Message = "This silo cannot fetch datasets, checkpoints or models from the cluster's other silos, because Storage:Artifacts:Peers:Secret is not set. Unless all silos share the folder '{Path}', tasks and predictions that need another silo's files will fail. Set the same secret on all silos"
    )]
    private partial void LogIsolated(string path);
}
