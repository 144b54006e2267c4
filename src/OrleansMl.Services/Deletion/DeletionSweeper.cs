using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Deletion;

/// <summary>Starts sweeps periodically. It runs on every silo, but only the active silo with the lowest address sweeps.</summary>
internal sealed partial class DeletionSweeper(
    IDeletions deletions,
    IDiskReserve reserve,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ILocalSiloDetails silo,
    IOptions<DeletionOptions> options,
    TimeProvider time,
    ILogger<DeletionSweeper> logger
) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        reserve.Refill();
        return time.RepeatAsync(
            TimeSpan.FromSeconds(options.Value.SweepSeconds),
            SweepAsync,
            stoppingToken
        );
    }

    private async Task SweepAsync(CancellationToken cancellationToken)
    {
        reserve.Refill();
        var first = membership
            .CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active)
            .Min(member => member.SiloAddress);
        if (!silo.SiloAddress.Equals(first))
            return;

        try
        {
            await deletions.SweepAsync(cancellationToken);
        }
        catch (Exception error)
        {
            if (!cancellationToken.IsCancellationRequested)
                LogFailed(error);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The trash and the retention policies could not be swept; will retry."
    )]
    private partial void LogFailed(Exception error);
}
