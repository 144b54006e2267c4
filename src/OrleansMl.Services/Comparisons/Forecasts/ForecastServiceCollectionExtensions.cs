using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Services.Serving.Forecasts;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Comparisons.Forecasts;

public static class ForecastServiceCollectionExtensions
{
    /// <summary>Adds what serves, scores and compares forecasts.</summary>
    public static IServiceCollection AddForecasts(this IServiceCollection services) =>
        services
            .AddSingleton<SeriesHistories>()
            .AddSingleton<ForecastService>()
            .AddKeyedSingleton<ITaskRuntime, ForecastRuntime>(
                TaskRegistry.Get(FeatureType.Forecast).Key
            )
            .AddSingleton<ForecastScorer>()
            .AddSingleton<IVersionScorer, ForecastComparer>();
}
