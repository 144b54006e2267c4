using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Events;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Stages;
using OrleansMl.Services.Serving.Tasks;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services;

public static class ServingServiceCollectionExtensions
{
    /// <summary>
    /// Adds <see cref="ModelRoutes"/>, <see cref="ModelSignatures"/>, <see cref="ModelPredictor"/>, <see cref="PipelinePlans"/>, <see cref="ScoringPlanner"/> and <see cref="ServingCounters"/>. They need
    /// <see cref="RoutingOptions"/>, <see cref="IModelSource"/>, <see cref="IVersionPredictor"/> and a <see cref="TimeProvider"/>.
    /// </summary>
    public static IServiceCollection AddOrleansMlServing(this IServiceCollection services) =>
        services
            // Lazy breaks the dependency cycle between routes and predictors.
            .AddSingleton(provider => new Lazy<IVersionPredictor>(
                provider.GetRequiredService<IVersionPredictor>
            ))
            .AddSingleton<ModelRoutes>()
            .AddSingleton<ModelSignatures>()
            .AddSingleton<TrafficCounters>()
            .AddSingleton<ShadowQueue>()
            .AddSingleton<ShadowRunner>()
            .AddSingleton<TrafficRouter>()
            .AddSingleton<PredictionIdSigner>()
            .AddSingleton<OutcomeAccess>()
            .AddSingleton<ITrafficRandom>(
                new TrafficRandom(BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)))
            )
            .AddSingleton<VersionWarmUp>()
            .AddSingleton<ResponseCache>()
            .AddSingleton<PredictionMetrics>()
            .AddSingleton<IInferenceObserver, RejectionMetrics>()
            .AddSingleton<TaskRuntimes>()
            .AddSingleton<RequestStages>()
            .AddSingleton<ModelPredictor>()
            .AddSingleton<PipelinePlans>()
            .AddSingleton<SubscriptionVersions>()
            .AddSingleton<BulkCompute>()
            .AddSingleton<ScoringPlanner>()
            .AddSingleton<ServingCounters>();
}
