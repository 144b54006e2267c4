using Microsoft.Extensions.Options;
using Orleans.Dashboard;
using OrleansMl.Bridges;
using OrleansMl.Bridges.Events;
using OrleansMl.Console;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Quantization;
using OrleansMl.Core.Work;
using OrleansMl.Data;
using OrleansMl.Engines.Onnx;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Projects;
using OrleansMl.Gateway.Security;
using OrleansMl.Grains;
using OrleansMl.Grains.Deletion;
using OrleansMl.Grains.Schedules;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Erasure;
using OrleansMl.Services.Features;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Labeling;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Quantization;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Search;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Tracking.Mirroring;
using OrleansMl.Services.Work;
using OrleansMl.Silo.Artifacts;
using OrleansMl.Silo.Code;
using OrleansMl.Silo.Federated;
using OrleansMl.Silo.History;
using OrleansMl.Silo.Lineage;
using OrleansMl.Silo.Operations;
using OrleansMl.Silo.Security;
using OrleansMl.Silo.Training;
using OrleansMl.Storage;
using OrleansMl.Storage.Artifacts;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Silo;

/// <summary>Wires a silo process.</summary>
internal static class SiloHost
{
    // A silo that marks itself alive so many times less often than it should is no member any more.
    private const int MissedMarks = 3;
    private const double LeastMarksSeconds = 15;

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
        var services = builder.Services;
        services.AddRouting();
        services.AddSingleton(TimeProvider.System);
        services.AddSingleton(identity);
        services.AddSingleton(configuration);
        services.Configure<HostOptions>(host =>
        {
            host.ShutdownTimeout =
                TimeSpan.FromSeconds(configuration.Workers.HandOverTimeoutSeconds) + LeaveTimeout;
            host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.StopHost;
        });
        services.AddOrleansMlStorage(configuration.Storage);
        services.AddSingleton<IArtifactPeers, ClusterArtifactPeers>();
        services.AddSingleton<IRoundEvaluator, OnnxRoundEvaluator>();
        services.AddHostedService<FreedMemory>();
        if (MemoryShares.Of(configuration.Silo).Models is { } models)
            services.Configure<PredictorOptions>(options =>
                options.MaxSessionBytes = Math.Min(options.MaxSessionBytes, models)
            );
        builder.Host.UseOrleans(silo =>
        {
            silo.UseCluster(configuration, endpoints);
            silo.UseClusterTls(configuration.Security.ClusterTls);
            silo.AddOrleansMlGrains();
            silo.UseGrainCallGuard(configuration);
        });
        // After the silo: these start when it is up and stop before it leaves.
        services.AddSiloHealth();
        if (configuration.Storage.Database.Provider == DatabaseProvider.PostgreSql)
            services.AddHostedService<MembershipHeartbeat>();
        services.AddWorkerSupervision(configuration, data);
        services.AddOrleansMlCode(configuration, data);
        services.AddHistorySampling(identity.Name, data.Path);
        services.AddOrleansMlEvents();
        services.AddOrleansMlDeletion();
        var nats = new NatsOptions();
        configuration.Fill(NatsOptions.Section, nats);
        services.AddOrleansMlBridges(nats);
        AddRoles(builder, configuration);
        adjust?.Invoke(builder);
        var app = builder.Build();
        MapEndpoints(app, configuration);
        return app;
    }

    /// <summary>Brings the database up to date, and forgets silos that it only names because it is a copy.</summary>
    public static async Task PrepareDatabaseAsync(
        WebApplication app,
        SiloConfiguration configuration,
        CancellationToken cancellationToken
    )
    {
        await app.Services.GetRequiredService<IDatabaseMigrator>().MigrateAsync(cancellationToken);
        await app
            .Services.GetRequiredService<IFormerMembers>()
            .ForgetAsync(
                app.Services.GetRequiredService<
                    IOptions<Orleans.Configuration.ClusterOptions>
                >().Value.ClusterId,
                TimeSpan.FromSeconds(
                    Math.Max(
                        LeastMarksSeconds,
                        configuration.Membership.AliveMarkSeconds * MissedMarks
                    )
                ),
                cancellationToken
            );
    }

    private static void AddRoles(WebApplicationBuilder builder, SiloConfiguration configuration)
    {
        var services = builder.Services;
        services.AddOrleansMlData(options =>
            configuration.Fill(ConfigurationSections.Data, options)
        );
        services.AddOnnxEngine(options => configuration.Fill(ConfigurationSections.Onnx, options));
        services
            .AddOptions<SecurityOptions>()
            .Configure(options => configuration.Fill(SecurityOptions.Section, options));
        services.AddOrleansMlGateway(options =>
        {
            options.SpoolDirectory = SiloConfiguration.DefaultSpool(configuration.Silo);
            configuration.Fill(GatewayOptions.Section, options);
        });
        services.AddWork<LineageWork>(LineageWork.Kind);
        services.AddOrleansMlErasure();
        services.AddHostedService<OldVersions>();
        services.AddSingleton<RunCopier>().AddSingleton<RunMirror>();
        services.AddHostedService(provider => provider.GetRequiredService<RunMirror>());
        services.AddHostedService<ClockJumps>();
        services.AddSingleton(Options.Create(configuration.Audit));
        services.AddHostedService<AuditRetention>();
        services.AddWork<ImportWork>(
            ImportWork.Kind,
            options =>
            {
                // What a file or a disk refuses is told at once, to whoever waits.
                options.MaxAttempts = 1;
                options.Slots = provider =>
                    configuration.Silo.Roles.Contains(SiloRoles.Gateway)
                        ? provider
                            .GetRequiredService<IOptions<GatewayOptions>>()
                            .Value.MaxConcurrentImports
                        : 0;
            }
        );
        services.AddWork<ValidateWork>(
            ValidateWork.Kind,
            options =>
            {
                options.Version = 2;
                options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Train) ? 2 : 0;
            }
        );
        services.AddWork<EvaluateWork>(
            EvaluateWork.Kind,
            options => (options.Slots, options.Version) = (Serving, 2)
        );
        services.AddWork<PromoteWork>(
            PromoteWork.Kind,
            options => (options.Slots, options.WaitsForComputeSlots) = (Serving, true)
        );
        services.AddSingleton<QuantizationBench>();
        services.AddWork<QuantizeWork>(
            QuantizeDocument.Kind,
            options => options.Slots = provider => Math.Min(1, Serving(provider))
        );
        services.AddOrleansMlReports(options => options.Slots = Serving);
        services.AddOrleansMlFeatures(options =>
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Train) ? 1 : 0
        );
        services.AddOrleansMlLabeling(options =>
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Train) ? 2 : 0
        );
        // A search waits for its trials, which take the slots that trainings take.
        services.AddOrleansMlSearch(options =>
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Train) ? 4 : 0
        );
        // A run waits for its steps, so that many at a time cost little.
        services.AddOrleansMlFlows(options =>
        {
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Gateway) ? 16 : 0;
            options.MaxAttempts = 10;
            options.InheritsOwner = true;
        });
        // Read as all others are, so that a list may be one value with commas.
        services
            .AddOptions<DeviceOptions>()
            .Configure(options => configuration.Fill(DeviceOptions.Section, options));
        int Serving(IServiceProvider _) =>
            configuration.Silo.Roles.Contains(SiloRoles.Serve) ? 4 : 0;

        if (HasConsole(configuration))
            services.AddOrleansMlConsole(options =>
                configuration.Fill(ConsoleOptions.Section, options)
            );
    }

    private static bool HasConsole(SiloConfiguration configuration) =>
        configuration.Silo.Roles.Contains(SiloRoles.Gateway)
        && configuration.Fill(ConsoleOptions.Section, new ConsoleOptions()).Enabled;

    private static void MapEndpoints(WebApplication app, SiloConfiguration configuration)
    {
        if (configuration.Silo.Roles.Contains(SiloRoles.Gateway))
            app.MapOrleansMlGateway();
        else
            app.UseOrleansMlTrust();
        if (HasConsole(configuration))
            app.MapOrleansMlConsole();
        app.MapArtifactPeers();
        app.MapSiloHealth();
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
