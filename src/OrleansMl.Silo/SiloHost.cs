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

namespace OrleansMl.Silo;

/// <summary>Wires a silo process.</summary>
internal static class SiloHost
{
    // Time allowed after the handover to deactivate and persist grains and close connections.
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(45);

    /// <summary>Builds the process from its configuration; nothing listens yet.</summary>
    /// <param name="adjust">Overrides registrations, for in-process tests.</param>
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
        services.AddSingleton<TimeProvider>(CoalescingTimeProvider.Instance);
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
        // Registered after the silo, so that these start once it is up and stop before it leaves.
        services.AddSiloServices(configuration, data.Path);
        services.AddSiloRoutes(configuration, configuration.HasConsole);
        adjust?.Invoke(builder);
        var app = builder.Build();
        MapEndpoints(app, configuration);
        return app;
    }

    /// <summary>Migrates the database and, if it is a copy, removes the original's silos from its membership table.</summary>
    public static Task PrepareDatabaseAsync(
        WebApplication app,
        CancellationToken cancellationToken
    ) =>
        app
            .Services.GetRequiredService<DatabaseMembership>()
            .PrepareDatabaseAsync(cancellationToken);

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
