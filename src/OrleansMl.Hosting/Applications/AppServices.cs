using Orleans.Metadata;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Serialization;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Events;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Grains;
using OrleansMl.Grains.Security;
using OrleansMl.Hosting.Events;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Upgrades;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Recommendations;
using OrleansMl.Services.Training;
using Polly.Telemetry;

namespace OrleansMl.Hosting.Applications;

/// <summary>Registers OrleansMl in an application's container, without changing the application's own services.</summary>
internal static class AppServices
{
    private const string PlacementPipeline = "Orleans.Placement";

    private static readonly string[] GrainServices =
    [
        "Membership.LinkService",
        "Membership.RelayService",
        "Serving.Residency.ServingSiloService",
    ];

    public static void Add(ISiloBuilder silo, AppSettings settings)
    {
        var services = silo.Services;
        var configuration = settings.Configuration;
        var existing = services.ToHashSet();

        services.AddSingleton(settings);
        services.AddKeyedSingleton(CheckedOptions.ConfigurationKey, configuration.Root);
        services.AddSingleton(_ => settings.LockData());
        services.AddSingleton(provider => new SiloIdentity(
            configuration.Silo.Name,
            provider
                .GetRequiredService<DataDirectory>()
                .NextIncarnation(provider.GetRequiredService<TimeProvider>()),
            configuration.Silo.Labels
        ));

        services.AddSiloStorage(configuration);
        AddGrains(silo, configuration);
        AddMetadata(silo);
        services.AddSiloServices(configuration, settings.DataPath);

        services.AddSingleton(provider => new OrleansMlContext(
            new InProcessCalls(
                provider.GetRequiredService<IGrainFactory>(),
                new(provider.GetRequiredService<InClusterPredictions>),
                new(provider.GetRequiredService<RecommendationService>),
                new(provider.GetRequiredService<IEventPublisher>),
                new(provider.GetRequiredService<ISiloStatusOracle>)
            ),
            provider.GetRequiredService<ILoggerFactory>()
        ));
        services.AddSingleton<AppRoutes>();
        services.AddSingleton(provider => new IsolatedWebApp(services, provider));
        services.AddHostedService(provider => provider.GetRequiredService<IsolatedWebApp>());
        AppLifetime.Adopt(services, existing);
    }

    private static void AddGrains(ISiloBuilder silo, SiloConfiguration configuration)
    {
        var services = silo.Services;

        // The application does not compile against these assemblies, so Orleans' generated code does not list them.
        services.AddSerializer(serializer =>
            serializer
                .AddAssembly(typeof(ITrainingPoolGrain).Assembly)
                .AddAssembly(typeof(OrleansMlContext).Assembly)
                .AddAssembly(typeof(GrainStorageNames).Assembly)
        );
        // Orleans uses the first provider that knows a class.
        services.Insert(0, ServiceDescriptor.Singleton<IGrainTypeProvider, PrefixedGrainTypes>());
        silo.AddDatabaseState(configuration);
        silo.AddOrleansMlGrains();

        // Orleans logs every change of a grain service's ring range under the service's name, and ours use no range.
        services.Configure<LoggerFilterOptions>(logging =>
        {
            foreach (var service in GrainServices)
                logging.AddFilter(
                    $"{nameof(OrleansMl)}.{nameof(Grains)}.{service}",
                    LogLevel.Warning
                );
        });

        QuietGrainPlacement(services);

        // AppGrainCalls applies the guard to our grains only.
        services.Configure<ClusterTokenOptions>(options =>
            configuration.Fill(ClusterTokenOptions.Section, options)
        );
        services.AddGrainCallGuard(GrainCallCheck.Off);
        services.AddSingleton<GrainCallGuard>();
        silo.AddIncomingGrainCallFilter<AppGrainCalls>();
        silo.AddOutgoingGrainCallFilter<AppProofFilter>();
        silo.AddOutgoingGrainCallFilter<StreamRedelivery>();
        MessageUpgradeFilter.AddTo(silo);
    }

    private static void AddMetadata(ISiloBuilder silo)
    {
        var services = silo.Services;

        // The routes are mapped later. Orleans reads the dictionary when it creates the options, right after this callback.
        Dictionary<string, string> metadata = [];
        services
            .AddOptions<SiloMetadata>()
            .Configure<IServiceProvider>((_, provider) => AppMetadata.Fill(metadata, provider));
        silo.UseSiloMetadata(metadata);

        services.AddSingleton<ITrainingAvailability, ClusterTrainingAvailability>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, AppClusterCheck>();
    }

    /// <summary>
    /// Orleans logs each placement through Polly, and OrleansMl activates many grains. A filter on Polly's category would also hide the
    /// application's own pipelines.
    /// </summary>
    private static void QuietGrainPlacement(IServiceCollection services) =>
        services.PostConfigure<Polly.Telemetry.TelemetryOptions>(options =>
        {
            var own = options.SeverityProvider;
            options.SeverityProvider = args =>
                args
                    is {
                        Source.PipelineName: PlacementPipeline,
                        Event.Severity: ResilienceEventSeverity.Information
                    }
                    ? ResilienceEventSeverity.Debug
                    : own?.Invoke(args) ?? args.Event.Severity;
        });
}
