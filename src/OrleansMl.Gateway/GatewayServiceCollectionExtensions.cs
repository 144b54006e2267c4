using System.Text.Json.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Events;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Comparisons;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Events;
using OrleansMl.Gateway.Flows;
using OrleansMl.Gateway.History;
using OrleansMl.Gateway.Limits;
using OrleansMl.Gateway.Maintenance;
using OrleansMl.Gateway.ModelImport;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.OpenApi;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Projects;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Security.Jwt;
using OrleansMl.Gateway.Serving;
using OrleansMl.Gateway.Serving.Files;
using OrleansMl.Gateway.Serving.Grpc;
using OrleansMl.Gateway.Serving.Pipelines;
using OrleansMl.Gateway.Serving.Repository;
using OrleansMl.Gateway.Training;
using OrleansMl.Services.Bundles;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Connections;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Flows;
using OrleansMl.Services.History;
using OrleansMl.Services.Limits;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Maintenance;
using OrleansMl.Services.Models;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Security;
using OrleansMl.Services.Training;
using OrleansMl.Services.Training.Data;

namespace OrleansMl.Gateway;

/// <summary>Registers the gateway.</summary>
public static class GatewayServiceCollectionExtensions
{
    /// <summary>
    /// Adds what <see cref="GatewayEndpoints.MapOrleansMlGateway"/> needs beside the silo's own services: an Orleans silo with
    /// silo metadata, and Core's ports <c>ICatalog</c>, <c>IArtifactStore</c>, <c>IArtifactReferences</c>, <c>ILocalArtifacts</c>, <c>ITrainingMetricsStore</c>,
    /// <c>IDatasetImporter</c>, <c>IDatasetPreview</c>, <c>IInferenceEngine</c>, <c>ILocalPredictor</c>, <c>IAuditLog</c>, <c>IClusterKeys</c>, <c>IModelResidency</c>, <c>IServingStatistics</c>, <c>IEventLog</c> and <c>IConsumerGroups</c> with their <c>EventSignals</c>, and Core's <c>AddOrleansMlServing</c>. Options are
    /// validated at start; bind <see cref="SecurityOptions"/> to its section as well.
    /// </summary>
    public static IServiceCollection AddOrleansMlGateway(
        this IServiceCollection services,
        Action<GatewayOptions>? configure = null
    )
    {
        var options = services.AddOptions<GatewayOptions>().ValidateOnStart();
        if (configure is not null)
            options.Configure(configure);
        services.AddOptions<SecurityOptions>().ValidateOnStart();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<GatewayOptions>>(
                new OptionsCheck<GatewayOptions>($"{GatewayOptions.Section}:")
            )
        );
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<SecurityOptions>>(
                new OptionsCheck<SecurityOptions>($"{SecurityOptions.Section}:")
            )
        );
        services.TryAddSingleton(TimeProvider.System);
        services.AddMetrics();
        services.TryAddSingleton<ClusterLinks>();
        services.AddSingleton<ConfiguredKeys>();
        services.AddOrleansMlTrust();
        services.AddSingleton<JwtAuthenticator>();
        services.AddHostedService<IssuerKeyRefresh>();
        services.AddSingleton<TaskTokenAuthenticator>();
        services.AddSingleton<Authenticator>();
        services.AddSingleton<AuditRecorder>();
        services.AddSingleton<KeyRingRefresh>();
        services.AddHostedService(provider => provider.GetRequiredService<KeyRingRefresh>());
        AddLimits(services);
        services.AddSingleton<ProjectContents>();
        services.AddSingleton<ClusterStatusReader>();
        services.AddSingleton<HistoryGenerations>().AddSingleton<HistoryRecorder>();
        services.AddSingleton<HistoryReader>().AddSingleton<ModelMarks>();
        services.AddSingleton<EventStreams>();
        services.AddSingleton<Spool>();
        services.AddSingleton<ImportSlots>();
        services.AddSingleton<ExportSlots>();
        services.TryAddSingleton<ImportTasks>();
        services.TryAddSingleton<ImportDryRun>();
        services.AddSingleton<DatasetImports>();
        services.AddFlowStep<ImportStep>();
        services.AddFlowStep<SyncStep>();
        services.TryAddSingleton<IConnections, ConfiguredConnections>();
        services.AddSingleton<ImportResponder>();
        services.AddSingleton<ModelImports>();
        services.AddSingleton<IModelImporter, UploadedModelImporter>();
        services.AddSingleton<ModelReviews>().AddSingleton<BatchScores>();
        services.AddSingleton<ReferenceExport>().AddSingleton<BundledFeatures>();
        services.AddSingleton<LoopExport>().AddSingleton<WindowImport>();
        services.TryAddSingleton<Derivations>();
        services.AddProjectIsolation();
        services.TryAddSingleton<TrainingStarts>();
        services.TryAddSingleton<TrainingEncoders>();
        services.AddSingleton<TrainabilityReader>();
        services.TryAddSingleton<DataResolver>();
        services.TryAddSingleton<PrivateSubmission>();
        services.TryAddSingleton<SubmissionDefaults>();
        services.TryAddSingleton<TaskViews>();
        services.TryAddSingleton<RunSubmission>();
        services.AddSingleton<RunEvents>();
        services.AddStorageMaintenance().AddSingleton<StorageUsageReader>();
        services.AddSingleton<InferenceService>();
        services.AddSingleton<PredictionStream>();
        services.AddSingleton<FilePredictions>();
        services.AddSingleton<TrainingMissingWords>();
        services.AddSingleton<DatasetPredictions>();
        services.AddSingleton<ServerHealth>();
        services.AddSingleton<ServingDescription>();
        services.AddSingleton<ModelRepository>();
        services.AddSingleton<PipelineSaving>();
        services.TryAddSingleton<ScoringSubmission>();
        services.AddSingleton<EventReading>();
        services.AddSingleton<IPredictionJson, PredictionJson>();
        services.AddHostedService<SpoolSweep>();
        return services;
    }

    /// <summary>Adds the ASP.NET Core services of the gateway's routes. They change CORS, gRPC, JSON and OpenAPI for the whole container.</summary>
    public static IServiceCollection AddGatewayHttp(
        this IServiceCollection services,
        SiloModules modules
    )
    {
        services.AddCors();
        services.AddSingleton<DeferredRoutes>();
        modules.AddHttpServices(services);
        GrpcEndpoints.Add(services);

        // Routes serialize with ContractsJson themselves; these options feed the OpenAPI document.
        services.ConfigureHttpJsonOptions(http =>
        {
            http.SerializerOptions.NumberHandling = ContractsJson.Options.NumberHandling;
            http.SerializerOptions.DefaultIgnoreCondition = ContractsJson
                .Options
                .DefaultIgnoreCondition;
            // A type with any other converter would lose its schema.
            foreach (
                var converter in ContractsJson.Options.Converters.OfType<JsonStringEnumConverter>()
            )
                http.SerializerOptions.Converters.Add(converter);
        });
        services.AddOpenApi(OpenApiDescription.DocumentName, OpenApiDescription.Configure);
        return services;
    }

    private static void AddLimits(IServiceCollection services)
    {
        services.AddOptions<LimitOptions>();
        services.AddSingleton<ILimitSource, ClusterLimitSource>();
        services.AddSingleton<LimitRegistry>();
        services.AddSingleton<AddressLimits>();
        services.AddSingleton<LimitMetrics>();
        services.AddSingleton<GatewayLoad>();
        services.AddSingleton<AnonymousCallers>();
        services.AddSingleton<RequestLimits>();
        services.AddSingleton<LimitRenewals>();
        services.AddHostedService(provider => provider.GetRequiredService<LimitRenewals>());
    }
}
