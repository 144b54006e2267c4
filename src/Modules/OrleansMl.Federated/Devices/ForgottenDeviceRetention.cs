using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Devices;

/// <summary>Erases what is left of forgotten devices once it has expired. Several silos may do so at once.</summary>
internal sealed partial class ForgottenDeviceRetention(
    IDeviceRegistry devices,
    ICatalog catalog,
    TimeProvider time,
    IOptions<DeviceOptions> options,
    ILogger<ForgottenDeviceRetention> logger
) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    private static readonly CatalogQuery UnendedJobs = new(
        CatalogKinds.FederatedJob,
        [
            nameof(FederatedJobPhase.Preparing),
            nameof(FederatedJobPhase.Running),
            nameof(FederatedJobPhase.Paused),
        ]
    );

    public async Task ExpireAsync(CancellationToken cancellationToken)
    {
        var cutoff = time.GetUtcNow()
            .AddDays(-Math.Max(options.Value.ForgottenDays, options.Value.TokenDays));

        // A job's ε holds only if none of its devices returns under a new number.
        var query = UnendedJobs;
        while (await catalog.ListAsync(query, cancellationToken) is [_, ..] jobs)
        {
            cutoff = jobs.Select(job => job.CreatedAt).Append(cutoff).Min();
            query = query with { Offset = query.Offset + jobs.Count };
        }

        await devices.ExpireForgottenAsync(cutoff, cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        time.RepeatAsync(Period, TryExpireAsync, stoppingToken);

    private async Task TryExpireAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ExpireAsync(cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogFailed(error);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The expired records of forgotten devices could not be erased; trying again in an hour."
    )]
    private partial void LogFailed(Exception error);
}
