using Orleans.Dashboard;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Projects;
using OrleansMl.Gateway.Security;
using OrleansMl.Grains;
using OrleansMl.Hosting;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Silo.Operations;
using OrleansMl.Silo.Security;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Silo;

/// <summary>Wires a silo process.</summary>
internal static class SiloHost
{
    // Beyond the hand-over: grains are deactivated and written, connections closed.
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(45);

    /// <summary>Builds the process from its configuration; nothing listens yet.</summary>
    /// <param name="configuration">The whole.</param>
    /// <param name="data">The silo's folder.</param>
    /// <param name="endpoints">Where it will listen.</param>
    /// <param name="identity">Who it is.</param>
    /// <param name="adjust">Changes what was registered, for tests that watch the silo from within.</param>
    public static WebApplication Build(
        SiloConfiguration configuration,
        DataDirectory data,
        SiloEndpoints endpoints,
        SiloIdentity identity,
        Action<WebApplicationBuilder>? adjust = null
    )
    {
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions
            {
                ApplicationName = typeof(SiloHost).Assembly.GetName().Name,
                ContentRootPath = AppContext.BaseDirectory,
            }
        );
        builder.Configuration.AddConfiguration(configuration.Root);
        builder
            .WebHost.UseKestrelCore()
            .UseSocketThreads(endpoints, configuration.Http)
            .UseTls(configuration.Security.Tls)
            .ConfigureKestrel(server =>
                SiloListeners.Listen(server, endpoints, configuration.Http)
            );
        builder.UseInferenceTransport();
        builder.AddObservability(configuration);
        // Otherwise SignalR compiles about 90 expression trees at startup, for return types that Blazor's hub does not use.
        AppContext.SetSwitch("Microsoft.AspNetCore.SignalR.Hub.IsCustomAwaitableSupported", false);

        var services = builder.Services;
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton(identity);
        services.Configure<HostOptions>(host =>
        {
            host.ShutdownTimeout =
                TimeSpan.FromSeconds(configuration.Workers.HandOverTimeoutSeconds) + LeaveTimeout;
            host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.StopHost;
        });
        services.AddHostedService<FreedMemory>();
        services.AddSiloStorage(configuration);
        builder.Host.UseOrleans(silo =>
        {
            silo.UseCluster(configuration, endpoints);
            silo.UseClusterTls(configuration.Security.ClusterTls);
            silo.AddOrleansMlGrains();
            silo.UseGrainCallGuard(configuration);
        });
        // After the silo: these start when it is up and stop before it leaves.
        services.AddSiloServices(configuration, data.Path);
        services.AddSiloRoutes(configuration, configuration.HasConsole);
        adjust?.Invoke(builder);
        var app = builder.Build();
        MapEndpoints(app, configuration);
        return app;
    }

    /// <summary>Brings the database up to date, and forgets silos that it only names because it is a copy.</summary>
    public static async Task PrepareDatabaseAsync(
        WebApplication app,
        CancellationToken cancellationToken
    )
    {
        await app.Services.GetRequiredService<IDatabaseMigrator>().MigrateAsync(cancellationToken);
        await app
            .Services.GetRequiredService<DatabaseMembership>()
            .RemoveStaleSilosAsync(cancellationToken);
    }

    private static void MapEndpoints(WebApplication app, SiloConfiguration configuration)
    {
        app.MapSiloRoutes(configuration, configuration.HasConsole);
        if (configuration.Telemetry.Prometheus)
            app.MapPrometheusScrapingEndpoint("/metrics")
                .Needs(Permission.Read, ModelScope.All)
                .FiltersByProject()
                .Add(ProjectMetrics.Filter);
        if (configuration.Silo.Dashboard)
            app.MapOrleansDashboard("/dashboard")
                .Needs(Permission.Operate, ModelScope.All)
                .ClusterWide();
    }
}
