using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts.Models;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>Notifies every silo of a model's route changes. Unreachable silos pick them up by polling within <c>Routing:RefreshSeconds</c>.</summary>
internal sealed partial class RoutePush(
    IGrainFactory grains,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ISiloMetadataCache metadata,
    TimeProvider time,
    ILogger<RoutePush> logger
)
{
    // Ample for a healthy silo, yet short enough for the caller.
    private static readonly TimeSpan PushTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Notifies all silos, waiting at most one second.</summary>
    public Task SendAsync(string model) =>
        SendAsync(model, silo => silo.ChangedAsync(model, CancellationToken.None));

    /// <summary>Notifies all silos that a version was unloaded, with the same timeout as <see cref="SendAsync(string)"/>.</summary>
    public Task SendUnloadedAsync(ModelVersionId version) =>
        SendAsync(version.Name, silo => silo.UnloadedAsync(version, CancellationToken.None));

    /// <summary>Waits until all silos that respond use a model's current route.</summary>
    public Task SendAndWaitAsync(string model) =>
        SendAsync(model, silo => silo.RefreshAsync(model, CancellationToken.None), RefreshTimeout);

    private Task SendAsync(
        string model,
        Func<ISiloRoutesGrain, Task> notify,
        TimeSpan? timeout = null
    )
    {
        var silos = membership
            .CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active)
            .Select(member => metadata.NameOf(member.SiloAddress))
            .OfType<string>()
            .Distinct();
        return Task.WhenAll(
            silos.Select(silo => SendAsync(silo, model, notify, timeout ?? PushTimeout))
        );
    }

    private async Task SendAsync(
        string silo,
        string model,
        Func<ISiloRoutesGrain, Task> notify,
        TimeSpan timeout
    )
    {
        try
        {
            await notify(grains.GetGrain<ISiloRoutesGrain>(silo)).WaitAsync(timeout, time);
        }
        catch (Exception error)
        {
            // The change is durable, and the silo picks it up by polling.
            LogNotifyFailed(silo, model, error.Message);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "Silo {Silo} could not be notified of a change to model {Model}. The silo will catch up within its refresh interval: {Error}"
    )]
    private partial void LogNotifyFailed(string silo, string model, string error);
}
