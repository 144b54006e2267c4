using OrleansMl.Console;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway;
using OrleansMl.Hosting.Artifacts;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting;

/// <summary>The HTTP side of a silo. It configures ASP.NET Core globally, so it must not share a container with an application.</summary>
internal static class SiloRoutes
{
    public static void AddSiloRoutes(
        this IServiceCollection services,
        SiloConfiguration configuration,
        bool withConsole
    )
    {
        services.AddRouting();
        services.AddGatewayHttp();
        services.AddSiloHealth();
        if (withConsole)
            services.AddOrleansMlConsole(options =>
                configuration.Fill(ConsoleOptions.Section, options)
            );
    }

    public static void MapSiloRoutes(
        this WebApplication app,
        SiloConfiguration configuration,
        bool withConsole
    )
    {
        if (configuration.Silo.Roles.Contains(SiloRoles.Gateway))
            app.MapOrleansMlGateway();
        else
            app.UseOrleansMlTrust();

        if (withConsole)
            app.MapConsolePages();
        app.MapArtifactPeers();
        app.MapSiloHealth();
    }
}
