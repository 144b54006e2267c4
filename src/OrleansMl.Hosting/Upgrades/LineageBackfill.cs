using OrleansMl.Contracts.Work;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Lineage;

namespace OrleansMl.Hosting.Upgrades;

/// <summary>Submits the task that indexes lineage, if the data is that of release 0.1.0, which recorded none.</summary>
/// <remarks>The storage layer cannot do this in its migration, because only grains assemble the versions' records.</remarks>
internal sealed partial class LineageBackfill(
    IGrainFactory grains,
    ICatalog catalog,
    TimeProvider time,
    ILogger<LineageBackfill> logger
) : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!await TryAsync(stoppingToken))
            await Task.Delay(Pause, time, stoppingToken);
    }

    private async Task<bool> TryAsync(CancellationToken cancellationToken)
    {
        try
        {
            var versions = await catalog.CountAsync(CatalogKinds.Dataset, cancellationToken);
            var known = await catalog.CountAsync(CatalogKinds.Derivation, cancellationToken);
            if (versions.Count > 0 && known.Count == 0)
                // A fixed ID deduplicates submissions from all silos.
                await grains
                    .GetGrain<IWorkGrain>($"{LineageWork.Kind}-of-old-versions")
                    .SubmitAsync(
                        new WorkSpec
                        {
                            Kind = LineageWork.Kind,
                            Document = "{}",
                            SubmittedBy = "upgrade",
                        },
                        cancellationToken
                    );
            return true;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error);
            return false;
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "The task that records the lineage of existing versions could not be submitted yet; trying again in a minute"
    )]
    private partial void LogFailed(Exception error);
}
