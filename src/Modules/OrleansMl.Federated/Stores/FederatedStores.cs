using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Stores;

/// <summary>Registers the tables of federated learning.</summary>
internal static class FederatedStores
{
    public static IServiceCollection AddFederatedStores(this IServiceCollection services)
    {
        services.AddSingleton<IUpdateLedger, SqlUpdateLedger>();
        services.AddSingleton<SqlDeviceRegistry>();
        services.AddAlias<IDeviceRegistry, SqlDeviceRegistry>();
        services.AddAlias<IKnownDevices, SqlDeviceRegistry>();
        services.AddSingleton<IRoundHistory, SqlRoundHistory>();
        services.AddSingleton<ISecureMessages, SqlSecureMessages>();
        return services;
    }
}
