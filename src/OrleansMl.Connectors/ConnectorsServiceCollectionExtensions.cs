using Microsoft.Extensions.DependencyInjection;

namespace OrleansMl.Connectors;

public static class ConnectorsServiceCollectionExtensions
{
    public static IServiceCollection AddOrleansMlConnectors(this IServiceCollection services)
    {
        return services;
    }
}
