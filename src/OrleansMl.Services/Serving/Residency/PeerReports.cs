using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>Queries the other active silos, whatever their roles, and skips those that fail or respond late.</summary>
internal sealed partial class PeerReports(
    IClusterMembershipService membership,
    ILocalSiloDetails here,
    ServingSiloClient client,
    [FromKeyedServices(TimeProviderNames.Membership)] TimeProvider time,
    ILogger<PeerReports> logger
)
{
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The other active silos.</summary>
    public IEnumerable<SiloAddress> Peers =>
        membership
            .CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active)
            .Select(member => member.SiloAddress)
            .Where(silo => !silo.Equals(here.SiloAddress));

    /// <summary>Gets a silo's report; null if it did not respond.</summary>
    public Task<ServingReport?> ReportAsync(
        SiloAddress silo,
        CancellationToken cancellationToken
    ) =>
        QueryAsync(
            silo,
            service => service.ReportAsync(known: -1, cancellationToken),
            cancellationToken
        );

    /// <summary>Calls a silo; null if it did not respond.</summary>
    public async Task<T?> QueryAsync<T>(
        SiloAddress silo,
        Func<IServingSiloService, Task<T>> call,
        CancellationToken cancellationToken
    )
        where T : class
    {
        try
        {
            return await call(client.At(silo)).WaitAsync(ResponseTimeout, time, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogSilent(silo, error.Message);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "Silo {Silo} did not report its state: {Error}")]
    private partial void LogSilent(SiloAddress silo, string error);
}
