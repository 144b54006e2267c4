using Microsoft.Extensions.Options;
using OrleansMl.Bridges;
using OrleansMl.Bridges.Events;
using OrleansMl.Connectors;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Data;
using OrleansMl.Gateway;
using OrleansMl.Grains.Deletion;
using OrleansMl.Grains.Events;
using OrleansMl.Hosting.Artifacts;
using OrleansMl.Hosting.Comparisons;
using OrleansMl.Hosting.Datasets;
using OrleansMl.Hosting.Events;
using OrleansMl.Hosting.Flows;
using OrleansMl.Hosting.History;
using OrleansMl.Hosting.Lineage;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Hosting.Serving;
using OrleansMl.Hosting.Training;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Erasure;
using OrleansMl.Services.Features;
using OrleansMl.Services.Quantization;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Search;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Tracking;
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
        var roles = configuration.Silo.Roles;
        services.AddSingleton(provider => new LoadQuarantine(
            Path.Combine(dataPath, "loads"),
            provider.GetRequiredService<IOptions<PredictorOptions>>().Value.QuarantineDuration,
            provider.GetRequiredService<TimeProvider>()
        ));
        services.AddSingleton<StreamHealth>();
        services.AddWorkerSupervision(configuration, dataPath);
        services.AddHistorySampling(configuration.Silo.Name, dataPath);
        services.AddOrleansMlEvents();
        services.AddOrleansMlDeletion();
        services.AddOrleansMlConnectors().AddOrleansMlBuckets();
        services.AddOrleansMlBridges(
            configuration.Fill(NatsOptions.Section, new NatsOptions()),
            configuration.Fill(KafkaOptions.Section, new KafkaOptions())
        );
        services.AddOrleansMlDatasets(configuration);
        services.AddOrleansMlInference(configuration);
        services.AddOrleansMlGateway(options =>
        {
            options.SpoolDirectory = SiloConfiguration.DefaultSpool(configuration.Silo);
            configuration.Fill(GatewayOptions.Section, options);
        });
        services.AddOrleansMlErasure();
        services.AddOrleansMlLineage();
        services.AddOrleansMlTracking();
        services.AddOrleansMlSecurity(configuration);
        services.AddOrleansMlComparisons(roles);
        services.AddOrleansMlQuantization(roles);
        services.AddOrleansMlReports(roles);
        services.AddOrleansMlFeatures(roles);
        services.AddOrleansMlSearch(roles);
        services.AddOrleansMlWorkflows(roles);
        services.AddSingleton<IModelFileEvaluator, OnnxFileEvaluator>();
        configuration.Modules.AddTo(services, roles);
    }
}
