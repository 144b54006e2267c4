using OrleansMl.Console;
using OrleansMl.Hosting.Applications;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds OrleansMl's endpoints to an application whose silo has called <c>AddOrleansMl</c>.</summary>
public static class OrleansMlEndpointRouteBuilderExtensions
{
    /// <summary>
    /// Maps the HTTP API under a prefix, and the gRPC services under their own names. OrleansMl authenticates these requests with its
    /// own keys, token issuers or <c>MapUser</c>. If it has none, the application starts only on loopback addresses.
    /// </summary>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">The path that clients add to the application's URL.</param>
    /// <returns>A builder for additional requirements, such as <c>RequireHost</c> or <c>RequireAuthorization</c>.</returns>
    /// <exception cref="ArgumentException">The prefix is invalid or differs from the console's.</exception>
    /// <exception cref="InvalidOperationException"><c>AddOrleansMl</c> was not called, or the API is already mapped.</exception>
    public static IEndpointConventionBuilder MapOrleansMl(
        this IEndpointRouteBuilder endpoints,
        string prefix = AppRoutes.DefaultPrefix
    ) => GetRoutes(endpoints).MapApi(endpoints, prefix);

    /// <summary>Maps the web console at <c>PREFIX/console</c>.</summary>
    /// <param name="endpoints">The application.</param>
    /// <param name="prefix">Default: the API's prefix if it is already mapped, otherwise <c>/ml</c>.</param>
    /// <returns>A builder for additional requirements, such as <c>RequireHost</c> or <c>RequireAuthorization</c>.</returns>
    /// <exception cref="ArgumentException">The prefix is invalid or differs from the API's.</exception>
    /// <exception cref="InvalidOperationException"><c>AddOrleansMl</c> was not called, or the console is already mapped.</exception>
    public static IEndpointConventionBuilder MapOrleansMlConsole(
        this IEndpointRouteBuilder endpoints,
        string? prefix = null
    ) =>
        GetRoutes(endpoints)
            .MapPart(endpoints, prefix, ConsoleEndpoints.Root, nameof(MapOrleansMlConsole));

    /// <summary>Maps the routes of federated devices at <c>PREFIX/fl</c>, without the API's requirements. It also works without the API.</summary>
    /// <inheritdoc cref="MapOrleansMlConsole"/>
    public static IEndpointConventionBuilder MapOrleansMlDevices(
        this IEndpointRouteBuilder endpoints,
        string? prefix = null
    ) =>
        GetRoutes(endpoints)
            .MapPart(endpoints, prefix, AppRoutes.Devices, nameof(MapOrleansMlDevices));

    /// <summary>Maps the health checks at <c>PREFIX/health</c>, without the API's requirements. It also works without the API.</summary>
    /// <inheritdoc cref="MapOrleansMlConsole"/>
    public static IEndpointConventionBuilder MapOrleansMlHealth(
        this IEndpointRouteBuilder endpoints,
        string? prefix = null
    ) =>
        GetRoutes(endpoints)
            .MapPart(endpoints, prefix, AppRoutes.Health, nameof(MapOrleansMlHealth));

    private static AppRoutes GetRoutes(IEndpointRouteBuilder endpoints)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        return endpoints.ServiceProvider.GetService<AppRoutes>()
            ?? throw new InvalidOperationException(
                "OrleansMl's endpoints need its services. Call builder.UseOrleans(silo => silo.AddOrleansMl()) before building the application."
            );
    }
}
