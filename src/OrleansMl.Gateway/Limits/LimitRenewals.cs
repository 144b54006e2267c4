using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Limits;
using OrleansMl.Services.Limits;
using OrleansMl.Services.Operations;

namespace OrleansMl.Gateway.Limits;

/// <summary>Renews this silo's limit leases and releases them on shutdown.</summary>
internal sealed partial class LimitRenewals(
    LimitRegistry registry,
    TimeProvider time,
    IOptions<LimitOptions> options,
    ILogger<LimitRenewals> logger
) : BackgroundService
{
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        try
        {
            await registry.ReleaseAsync(LogNotReleased, cancellationToken);
        }
        catch (OperationCanceledException error) when (cancellationToken.IsCancellationRequested)
        {
            // Stop waiting; the leases expire automatically.
            LogNotReleased("all", error);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        time.RepeatAsync(
            TimeSpan.FromSeconds(options.Value.RenewSeconds),
            token => registry.MaintainLeasesAsync(LogNotRenewed, token),
            stoppingToken
        );

    [LoggerMessage(
        LogLevel.Warning,
        "This silo's share of the rate limits and quotas for {Subject} could not be renewed. The silo will retry, and keeps its share until the lease expires."
    )]
    private partial void LogNotRenewed(string subject, Exception error);

    [LoggerMessage(
        LogLevel.Warning,
        "This silo's share of the rate limits and quotas for {Subject} could not be released. The share will expire, and any quota that the silo reserved counts as used."
    )]
    private partial void LogNotReleased(string subject, Exception error);
}
