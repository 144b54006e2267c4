using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Grains.Serving.Residency;
using OrleansMl.Grains.Serving.Sequences;
using OrleansMl.Services;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Acceleration;
using OrleansMl.Services.Serving.Batching;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Residency;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Sequences;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Grains.Serving;

internal static class ServingRegistration
{
    /// <summary>Adds the path of predictions, and what keeps models loaded and divides their traffic.</summary>
    public static void AddServing(this ISiloBuilder builder)
    {
        var services = builder.Services;
        services.AddCheckedOptions<PredictorOptions>(PredictorOptions.Section);
        services.AddCheckedOptions<RoutingOptions>(RoutingOptions.Section);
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
        services.AddSingleton<CalledVersions>();

        services.AddCheckedOptions<ExplanationOptions>(ExplanationOptions.Section);
        services.AddSingleton<TreeExplainer>();
        services.AddSingleton<InputSplitters>();
        services.AddSingleton<ModelExplainer>();
        services.AddSingleton<ShapExplainer>();

        services.AddCheckedOptions<TrafficOptions>(TrafficOptions.Section);
        services.AddSingleton<RoutePush>();
        services.AddSingleton<TrafficReporter>();
        services.AddHostedService(p => p.GetRequiredService<TrafficReporter>());
        services.AddHostedService<ShadowService>();
    }
}
