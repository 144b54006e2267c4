using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl;

internal static class ListedRoutes
{
    /// <summary>Lists an application's routes, including those that no request has needed yet.</summary>
    public static IEnumerable<RouteEndpoint> AllRoutes(this IServiceProvider services)
    {
        services.GetRequiredService<DeferredRoutes>().MapAll();
        return services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>();
    }
}
