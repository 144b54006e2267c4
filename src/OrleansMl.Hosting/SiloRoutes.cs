using OrleansMl.Console;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway;
using OrleansMl.Hosting.Artifacts;
using OrleansMl.Hosting.Events;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Serving;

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
        services.AddGatewayHttp(configuration.Modules);
        services.AddSiloHealth();
        services
            .AddHealthChecks()
            .Add(
                ResourceCheck.Of<LoadQuarantine>(
                    "quarantine",
                    quarantine => quarantine.Problems,
                    "A model version is quarantined on this silo. Once it is requested, the silo's log names it."
                )
            )
            .Add(
                ResourceCheck.Of<StreamHealth>(
                    "streams",
                    streams => streams.Problems,
                    "An Orleans stream is waiting for its topic, or has lost items. The silo's log has the details."
                )
            );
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
            app.MapOrleansMlGateway(configuration.Modules);
        else
            app.UseOrleansMlTrust();

        if (withConsole)
            app.MapConsolePages();
        app.MapArtifactPeers();
        app.MapSiloHealth();
    }
}
