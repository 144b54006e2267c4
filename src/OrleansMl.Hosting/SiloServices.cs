using Microsoft.Extensions.Options;
using OrleansMl.Bridges;
using OrleansMl.Bridges.Events;
using OrleansMl.Connectors;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Quantization;
using OrleansMl.Data;
using OrleansMl.Engines.Onnx;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Security;
using OrleansMl.Grains;
using OrleansMl.Grains.Deletion;
using OrleansMl.Grains.Schedules;
using OrleansMl.Hosting.Artifacts;
using OrleansMl.Hosting.Code;
using OrleansMl.Hosting.Federated;
using OrleansMl.Hosting.History;
using OrleansMl.Hosting.Lineage;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Hosting.Serving;
using OrleansMl.Hosting.Training;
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
using OrleansMl.Storage;
using OrleansMl.Storage.Artifacts;

namespace OrleansMl.Hosting;

/// <summary>The services of every silo, whether it is the standalone server or part of an application.</summary>
internal static class SiloServices
{
    public static void AddSiloStorage(
        this IServiceCollection services,
        SiloConfiguration configuration
    )
    {
        services.AddSingleton(configuration);
        services.AddOrleansMlStorage(configuration.Storage);
        services.AddSingleton<IArtifactPeers, ClusterArtifactPeers>();

        // A default: the configuration is bound later, with the grains.
        if (MemoryShares.Of(configuration.Silo).Models is { } models)
            services.Configure<PredictorOptions>(options =>
                options.MaxSessionBytes = Math.Min(options.MaxSessionBytes, models)
            );
    }

    /// <summary>Call this after adding Orleans, so that these services start after the silo and stop before it.</summary>
    public static void AddSiloServices(
        this IServiceCollection services,
        SiloConfiguration configuration,
        string dataPath
    )
    {
        services.AddSingleton<IRoundEvaluator, OnnxRoundEvaluator>();
        services.AddWorkerSupervision(configuration, dataPath);
        services.AddOrleansMlCode(configuration, dataPath);
        services.AddHistorySampling(configuration.Silo.Name, dataPath);
        services.AddOrleansMlEvents();
        services.AddOrleansMlDeletion();
        services.AddOrleansMlConnectors().AddOrleansMlBuckets();
        var nats = new NatsOptions();
        configuration.Fill(NatsOptions.Section, nats);
        var kafka = new KafkaOptions();
        configuration.Fill(KafkaOptions.Section, kafka);
        services.AddOrleansMlBridges(nats, kafka);
        AddRoles(services, configuration);
    }

    private static void AddServingDevices(
        IServiceCollection services,
        SiloConfiguration configuration
    )
    {
        var settings = configuration.ReadServingDevices();
        services.AddSingleton(settings);

        var slots = configuration.Silo.TrainingDevices();
        var shared = settings
            .Devices.Where(budget => slots.Contains(budget.Device, StringComparer.Ordinal))
            .ToList();
        if (shared.Count == 0)
            return;

        services.AddHostedService(provider => new SharedGpuMemory(
            shared,
            new GpuSource(
                configuration.Silo.Name,
                Environment.GetEnvironmentVariable("PATH"),
                provider.GetRequiredService<TimeProvider>()
            ),
            provider.GetRequiredService<ILogger<SharedGpuMemory>>()
        ));
    }

    private static void AddRoles(IServiceCollection services, SiloConfiguration configuration)
    {
        services.AddOrleansMlData(options =>
            configuration.Fill(ConfigurationSections.Data, options)
        );
        services.AddOnnxEngine(options => configuration.Fill(ConfigurationSections.Onnx, options));
        AddServingDevices(services, configuration);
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
                // File and disk errors are reported to the waiting caller without retries.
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
        // A search only waits for its trials, which use the training slots.
        services.AddOrleansMlSearch(options =>
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Train) ? 4 : 0
        );
        // A flow run only waits for its steps, so high concurrency is cheap.
        services.AddOrleansMlFlows(options =>
        {
            options.Slots = _ => configuration.Silo.Roles.Contains(SiloRoles.Gateway) ? 16 : 0;
            options.MaxAttempts = 10;
            options.InheritsOwner = true;
        });
        // Use the common binder, which accepts comma-separated lists.
        services
            .AddOptions<DeviceOptions>()
            .Configure(options => configuration.Fill(DeviceOptions.Section, options));
        int Serving(IServiceProvider _) =>
            configuration.Silo.Roles.Contains(SiloRoles.Serve) ? 4 : 0;
    }
}
