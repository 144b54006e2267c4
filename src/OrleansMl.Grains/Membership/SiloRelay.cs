using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.Services;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Membership;

/// <summary>
/// Writes through another silo while this one is suspended. A suspended silo still owns its range of the cluster's reminders, and the
/// application's grains on it still publish events.
/// </summary>
public sealed class SiloRelay(
    IServiceProvider services,
    [FromKeyedServices(ParticipatingSilos.Key)] IClusterMembershipService membership,
    ClusterLinks links
) : GrainServiceClient<IRelayService>(services)
{
    /// <summary>Runs an idempotent operation on this silo, or on another one if this silo is suspended.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> here, Func<IRelayService, Task<T>> elsewhere)
    {
        try
        {
            Task<T>? running = null;
            await links.UnlessSuspendedAsync(() => running = here());
            return await running!;
        }
        catch (UnavailableException) when (links.Status.IsSuspended && FindPeer() is { } peer)
        {
            return await elsewhere(GetGrainService(peer));
        }
    }

    private SiloAddress? FindPeer() =>
        membership
            .CurrentSnapshot.Members.Values.FirstOrDefault(member =>
                member.Status is SiloStatus.Active
            )
            ?.SiloAddress;
}
