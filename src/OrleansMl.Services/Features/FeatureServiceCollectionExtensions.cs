using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Work;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Features;

/// <summary>Registers feature views.</summary>
public static class FeatureServiceCollectionExtensions
{
    /// <summary>Adds views, the work that publishes them and joins them to rows, and their part in predictions.</summary>
    /// <param name="services">The silo's.</param>
    /// <param name="work">How such work is run.</param>
    public static IServiceCollection AddOrleansMlFeatures(
        this IServiceCollection services,
        Action<WorkKindRules>? work = null
    ) =>
        services
            .AddSingleton<FeatureViews>()
            .AddSingleton<FeatureStore>()
            .AddSingleton<FeatureNotices>()
            .AddSingleton<TopicTables>()
            .AddSingleton<TrainingSets>()
            .AddSingleton<IInputFeatures, InputFeatures>()
            // Predictions ask for features, and these may be what a model answers: each finds the other only when it is needed.
            .AddSingleton(provider => new Lazy<IInputFeatures>(
                provider.GetRequiredService<IInputFeatures>
            ))
            .AddWork<TrainingSetWork>(
                TrainingSetWork.Kind,
                rules =>
                {
                    rules.Version = TrainingSetWork.Version;
                    work?.Invoke(rules);
                }
            )
            .AddWork<PublishWork>(PublishWork.Kind, work);
}
