using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Recommendations;

public static class RecommendationServiceCollectionExtensions
{
    /// <summary>Adds what serves recommenders.</summary>
    public static IServiceCollection AddRecommendations(this IServiceCollection services) =>
        services
            .AddSingleton<RecommendationService>()
            .AddKeyedSingleton<ITaskRuntime, RecommendationRuntime>(
                TaskRegistry.Get(FeatureType.Recommendation).Key
            );
}
