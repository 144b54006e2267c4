using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Metadata;
using Orleans.Placement;
using Orleans.Runtime.Placement;
using Orleans.Serialization;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Datasets.Splitting;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Events;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.History;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Datasets;
using OrleansMl.Grains.Federated;
using OrleansMl.Grains.Flows;
using OrleansMl.Grains.Models;
using OrleansMl.Grains.Monitoring;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Scaling;
using OrleansMl.Grains.Schedules;
using OrleansMl.Grains.Scoring;
using OrleansMl.Grains.Serving.Residency;
using OrleansMl.Grains.Serving.Sequences;
using OrleansMl.Grains.Training;
using OrleansMl.Grains.Work;
using OrleansMl.Services;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Comparisons.Forecasts;
using OrleansMl.Services.Connections;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Datasets.Sources;
using OrleansMl.Services.Events;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Services.Federated.Aggregation;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Learners;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Maintenance;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Reports;
using OrleansMl.Services.Reports.Automatic;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Batching;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Recommendations;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Sequences;
using OrleansMl.Services.Serving.Traffic;
using OrleansMl.Services.Training;
using OrleansMl.Services.Training.Online;
using OrleansMl.Services.Validation;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains;

/// <summary>Registers the grains on a silo.</summary>
public static class GrainsSiloBuilderExtensions
{
    /// <summary>The service key of OrleansMl's configuration in a silo whose root configuration belongs to an application.</summary>
    public const string ConfigurationKey = "OrleansMl";

    /// <summary>
    /// Adds the grains' options (bound to configuration and validated at startup), placement filters, call filter and
    /// <see cref="ILocalPredictor"/>.
    /// </summary>
    /// <remarks>
    /// The silo must also provide grain storage named <see cref="Core.Operations.GrainStorageNames.Default"/>, silo metadata
    /// (<see cref="Core.Operations.SiloMetadataKeys"/>), a <see cref="TimeProvider"/>,
    /// the catalog, artifact references and the metrics store. The serve role also requires local artifacts, the artifact store and
    /// an inference engine; the train role requires a worker supervisor.
    /// </remarks>
    public static ISiloBuilder AddOrleansMlGrains(this ISiloBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var services = builder.Services;
        services.AddSingleton<LongPoll>();
        services.AddSingleton(CachedInterfaceTypes.CreateResolver);

        services.AddCheckedOptions<DatasetOptions>(DatasetOptions.Section);
        services.AddCheckedOptions<ModelOptions>(ModelOptions.Section);
        services.AddCheckedOptions<ReportOptions>(ReportOptions.Section);
        services.AddCheckedOptions<TrainingRunOptions>(TrainingRunOptions.Section);
        services.AddCheckedOptions<TrainingPoolOptions>(TrainingPoolOptions.Section);
        services.TryAddSingleton<TrainingStarts>();
        services.TryAddSingleton<TrainingSlots>();
        services.TryAddSingleton<TrainingEncoders>();
        services.TryAddSingleton<DataResolver>();
        services.TryAddSingleton<PrivateSubmission>();
        services.TryAddSingleton<SubmissionDefaults>();
        services.TryAddSingleton<TaskViews>();
        services.TryAddSingleton<RunSubmission>();
        services.AddSingleton<RunPromotions>();
        services.TryAddSingleton<OnlineContinuations>();
        services.TryAddSingleton<ScoringSubmission>();
        services.TryAddSingleton<FederatedSubmission>();
        services.TryAddSingleton<Derivations>();
        services.TryAddSingleton<WorkResultCache>();
        services.AddProjectIsolation();
        services.AddStorageMaintenance();
        services.TryAddSingleton<DataValidation>();
        services.TryAddSingleton<DatasetRevisions>();
        services.TryAddSingleton<IStatisticsCache, StatisticsCache>();
        services.TryAddSingleton<ImportProtection>();
        services.TryAddSingleton<ITrainingConventions, TrainingConventions>();
        services.TryAddSingleton<VersionBlocking>();
        services.TryAddSingleton<ImportTasks>();
        services.TryAddSingleton<GrainExportLimit>();

        services.AddSingleton<ModelComparer>();
        services.AddSingleton<ComparedVersions>();
        services.AddSingleton<CanaryRollout>();
        services.AddSingleton<ServedCalls>();
        services.AddSingleton<ModelReports>();
        services.AddSingleton<PromotionReports>();
        services.AddSingleton<NewVersions>();

        services.AddSingleton<SiloExtensions>();
        services.AddSingleton<CustomStrategies>();
        services.AddSingleton<CustomTaskAdmission>();
        services.AddSingleton<WorkKinds>();
        services.AddSingleton<WorkRunner>();
        services.AddSingleton<IWorkSlots>(provider => provider.GetRequiredService<WorkRunner>());
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider =>
            provider.GetRequiredService<WorkRunner>()
        );
        services.AddSingleton<WorkItemServices>();
        services.AddCheckedOptions<ShardOptions>(ShardOptions.Section);
        services.AddShardJobs();
        services.AddSingleton<PoolQueries>();
        services.AddSingleton<IComputeUsage, PoolQueries>();
        services.AddKeyedSingleton<IAttemptRunner, TrainingRunner>(WorkKey.RunType);
        services.AddSingleton<WorkCalls>();

        services.AddCheckedOptions<PredictorOptions>(PredictorOptions.Section);
        services.AddCheckedOptions<WatchOptions>(WatchOptions.Section);
        services.AddCheckedOptions<HistoryOptions>(HistoryOptions.Section);
        services.AddPlacementFilter<OnSlotSiloFilterStrategy, OnSlotSiloFilterDirector>(
            ServiceLifetime.Transient
        );
        services.AddPlacementFilter<RequireRoleFilterStrategy, RequireRoleFilterDirector>(
            ServiceLifetime.Transient
        );
        services.AddCheckedOptions<RoutingOptions>(RoutingOptions.Section);
        services.AddPlacementFilter<OnNamedSiloFilterStrategy, OnNamedSiloFilterDirector>(
            ServiceLifetime.Transient
        );

        services.AddCheckedOptions<KeyRingOptions>(KeyRingOptions.Section);
        services.TryAddSingleton<KeyRing>();
        services.TryAddSingleton<ClusterKeyRing>();
        services.TryAddSingleton<IProjects, ReplicatedProjects>();
        services.TryAddSingleton<AccessPolicy>();
        services.AddSingleton<KeyRingPush>();
        services.AddCheckedOptions<LimitOptions>(LimitOptions.Section);
        services.AddSingleton<RuleAudit>();

        builder.AddModelResidency();
        services.AddScaling();
        services.AddSingleton<ClusterPredictor>();
        services.AddSingleton(provider => new PipelinePredictor(
            provider.GetRequiredService<ClusterPredictor>(),
            provider.GetRequiredService<ILocalPredictor>(),
            provider.GetRequiredService<PipelinePlans>(),
            new Lazy<ModelPredictor>(provider.GetRequiredService<ModelPredictor>),
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<IProjects>(),
            provider.GetRequiredService<ServingCounters>()
        ));
        services.AddSingleton<IVersionPredictor>(provider =>
            provider.GetRequiredService<PipelinePredictor>()
        );
        services.AddSingleton<IModelSource, GrainModelSource>();
        services.AddOrleansMlServing();
        services.AddSingleton<InClusterPredictions>();
        services.AddCheckedOptions<ResponseCacheOptions>(ResponseCacheOptions.Section);
        services.AddSingleton<ISequenceRunner, ClusterSequences>();
        services.AddModelTraffic();
        services.AddModelWatching();

        services.AddCheckedOptions<ScoringOptions>(ScoringOptions.Section);
        services.AddSingleton<ScoringCalls>();
        services.AddSingleton<DatasetScoring>();
        services.AddShardWork<ScoringShards>(ScoringShards.Name);
        services.AddSingleton<RequestScoring>();
        services.AddWork<ScoringWork>(ScoringWork.Kind, options =>
            options.Slots = provider =>
                provider.GetRequiredService<ILocalPredictor>().Available
                    ? provider.GetRequiredService<IOptions<ScoringOptions>>().Value.Slots
                    : 0
        );

        services.AddCheckedOptions<ScheduleOptions>(ScheduleOptions.Section);
        services.AddSingleton<FiringServices>();
        services.AddSingleton<IFlowNotifier, FlowNotifier>();
        services.AddSingleton<FlowTriggerSources>();
        services.AddCheckedOptions<FlowOptions>(FlowOptions.Section);
        services.AddFlowSteps();

        services.AddCheckedOptions<SourceOptions>(SourceOptions.Section);
        services.AddSingleton<IConnections, ConfiguredConnections>();
        services.AddSingleton<ScoreDelivery>();
        services.AddSingleton<SourceImport>();
        services.AddSingleton<SyncRevisions>();

        builder.AddFederatedJobs();
        builder.AddOutgoingGrainCallFilter<MessageSizeFilter>();
        builder.AddIncomingGrainCallFilter<DatabaseErrorFilter>();
        services.Configure<ExceptionSerializationOptions>(DatabaseErrorFilter.AllowOwnExceptions);
        return builder;
    }

    private static void AddModelResidency(this ISiloBuilder builder)
    {
        var services = builder.Services;
        services.AddSingleton(provider => new InferenceThreads(
            provider.GetRequiredService<IOptions<PredictorOptions>>().Value.Threads,
            provider.GetRequiredService<TimeProvider>()
        ));
        services.AddSingleton<ServingGpus>();
        services.AddSingleton<GpuLoader>();
        services.AddHostedService(provider => provider.GetRequiredService<GpuLoader>());
        services.AddSingleton<ModelLoader>();
        services.AddSingleton<PredictorSessions>();
        services.AddSingleton<ILocalPredictor>(provider =>
            provider.GetRequiredService<PredictorSessions>()
        );
        builder.AddGrainService<ServingSiloService>();
        services.AddSingleton<ServingSiloClient>();
        services.AddSingleton<ServingSilos>();
        services.AddSingleton<IServingSilos>(provider =>
            provider.GetRequiredService<ServingSilos>()
        );
        services.AddSingleton<IModelResidency, ModelResidency>();
        services.AddSingleton<IServingStatistics, ClusterStatistics>();
    }

    private static void AddScaling(this IServiceCollection services)
    {
        services.AddKeyedSingleton<IClusterMembershipService, ParticipatingSilos>(
            ParticipatingSilos.Key
        );
        services.AddSingleton<WarmSilos>();
        services.AddSingleton<PeerReports>();
        services.AddHostedService<WarmUpWatcher>();
        services.AddHostedService<SiloWarmUp>();

        services.AddSingleton<IPlacementStrategyResolver, OwnGrainPlacement>();
        services.AddSingleton<IGrainPropertiesProvider, OwnGrainPlacement>();
        services.AddPlacementDirector<WarmSiloPlacement, WarmSiloPlacementDirector>();

        services.AddCheckedOptions<RebalancingOptions>(RebalancingOptions.Section);
        // Orleans creates call filters before the services that make grain calls.
        services.AddSingleton(p => new Lazy<PeerReports>(p.GetRequiredService<PeerReports>));
        services.AddSingleton<GrainRebalancer>();
        services.AddSingleton<IIncomingGrainCallFilter>(p =>
            p.GetRequiredService<GrainRebalancer>()
        );
    }

    private static void AddModelTraffic(this IServiceCollection services)
    {
        services.AddCheckedOptions<TrafficOptions>(TrafficOptions.Section);
        services.AddSingleton<RoutePush>();
        services.AddSingleton<TrafficReporter>();
        services.AddHostedService(p => p.GetRequiredService<TrafficReporter>());
        services.AddHostedService<ShadowService>();
    }

    private static void AddModelWatching(this IServiceCollection services)
    {
        services.AddCheckedOptions<ExplanationOptions>(ExplanationOptions.Section);
        services.AddSingleton<WatchProfiles>();
        services.AddSingleton<IExplanationReferences>(p => p.GetRequiredService<WatchProfiles>());
        services.AddForecasts().AddRecommendations();
        services.AddSingleton<TreeExplainer>();
        services.AddSingleton<InputSplitters>();
        services.AddSingleton<ModelExplainer>();
        services.AddSingleton<ShapExplainer>();
        services.AddSingleton<PayloadCommits>();
        services.AddSingleton<PayloadLog>();
        services.AddSingleton<PendingPredictions>();
        services.AddSingleton<PredictionLosses>();
        services.AddSingleton<PredictionLog>();
        services.AddSingleton(p => new Lazy<PredictionLog>(p.GetRequiredService<PredictionLog>));
        services.AddSingleton<ServedInputs>();
        services.AddSingleton<CycleTriggers>();
        services.AddSingleton<OutcomeRows>();
        services.AddSingleton<ColumnHistories>();
        services.AddSingleton<QualityJoin>();
        services.AddSingleton<QualityReader>();
        services.AddSingleton<QualityGauges>();
        services.AddSingleton<QualityMonitor>();
        services.AddSingleton<InputMonitor>();
        services.AddSingleton<InputReferences>();
        services.AddSingleton(p => new Lazy<ScoringCalls>(p.GetRequiredService<ScoringCalls>));
        services.AddSingleton<AlertNotices>();
        services.AddSingleton<DistanceDetectors>();
        services.AddSingleton(p => new Lazy<DistanceDetectors>(
            p.GetRequiredService<DistanceDetectors>
        ));
        services.AddSingleton<CallWatcher>();
        services.AddSingleton<IInferenceObserver>(p => p.GetRequiredService<CallWatcher>());
        services.AddSingleton<WatchReporter>();
        services.AddHostedService(p => p.GetRequiredService<WatchReporter>());
    }

    /// <summary>
    /// Adds this silo's event consumers, configured by <see cref="EventConsumerOptions"/>. Call it after adding the silo, so that
    /// consumers start after the silo and stop before it. Requires Core's topics, consumer groups, signals and JSON formats.
    /// </summary>
    public static IServiceCollection AddOrleansMlEvents(this IServiceCollection services)
    {
        services.AddCheckedOptions<EventConsumerOptions>(EventConsumerOptions.Section);
        services.AddSingleton<IEventHandler, InferenceEventHandler>();
        services.AddSingleton<IEventHandler, FlowEventHandler>();
        services.AddSingleton<EventConsumers>();
        services.AddHostedService(p => p.GetRequiredService<EventConsumers>());

        services.AddSingleton<RangeServices>();
        services.AddSingleton<KeyRanges>();
        services.AddSingleton<IPartitionConsumers>(p => p.GetRequiredService<KeyRanges>());
        services.AddSingleton<LearnerDirectory>();
        services.AddSingleton<KeyOwners>();
        services.AddSingleton<ILearners, LearnerService>();
        services.AddSingleton<LearnerVersions>();
        services.AddSingleton<LearnerChanges>();
        services.AddSingleton<ILearnerKeys, LearnerKeys>();
        return services;
    }

    /// <summary>Adds options that are bound to a configuration section and validated at startup.</summary>
    internal static void AddCheckedOptions<T>(this IServiceCollection services, string section)
        where T : class
    {
        services.AddSingleton<IValidateOptions<T>>(new OptionsCheck<T>($"{section}:"));
        services
            .AddOptions<T>()
            .Configure<IServiceProvider>(
                (options, provider) =>
                {
                    var root = provider.GetKeyedService<IConfiguration>(ConfigurationKey)
                        ?? provider.GetRequiredService<IConfiguration>();
                    root.GetSection(section).Bind(options);
                }
            )
            .ValidateOnStart();
    }
}
