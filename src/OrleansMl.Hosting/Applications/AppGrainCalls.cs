using System.Net;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Core.Security;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Security;

namespace OrleansMl.Hosting.Applications;

/// <summary>Authenticates calls to OrleansMl's grains, and removes the <see cref="CallerHeaders"/> from all other calls.</summary>
internal sealed class AppGrainCalls(
    OwnAssemblies own,
    GrainCallGuard guard,
    SiloConfiguration configuration,
    IOptions<ClusterTokenOptions> tokens,
    IOptions<EndpointOptions> endpoints
) : IIncomingGrainCallFilter
{
    // The database can turn authentication on after this filter was created.
    private readonly Lazy<bool> _isGuarded = new(() =>
        tokens.Value.GrainCalls switch
        {
            GrainCallCheck.Auto => configuration.Security.IsConfigured()
                || !IsLoopback(endpoints.Value),
            var configured => configured == GrainCallCheck.Check,
        }
    );

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (PrefixedGrainTypes.IsOurs(context, own))
            return InvokeOursAsync(context);

        return CallerHeaders.ArePresent ? InvokeWithoutCallerAsync(context) : context.Invoke();
    }

    private static async Task InvokeWithoutCallerAsync(IIncomingGrainCallContext context)
    {
        CallerHeaders.Remove();
        await context.Invoke();
    }

    private async Task InvokeOursAsync(IIncomingGrainCallContext context)
    {
        using var culture = InvariantCultureScope.Enter();
        using var span = AppTraces.Receive(context);
        await (_isGuarded.Value ? guard.Invoke(context) : context.Invoke());
    }

    private static bool IsLoopback(EndpointOptions endpoints)
    {
        IPAddress?[] addresses =
        [
            endpoints.AdvertisedIPAddress,
            endpoints.SiloListeningEndpoint?.Address,
            endpoints.GatewayListeningEndpoint?.Address,
        ];
        return addresses.OfType<IPAddress>().All(IPAddress.IsLoopback);
    }
}
