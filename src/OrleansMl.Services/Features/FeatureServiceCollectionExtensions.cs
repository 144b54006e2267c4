using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Features.Deletion;
using OrleansMl.Services.Features.Inputs;
using OrleansMl.Services.Features.Joins;
using OrleansMl.Services.Features.Segments;
using OrleansMl.Services.Features.Topics;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Features;

public static class FeatureServiceCollectionExtensions
{
    /// <summary>Registers feature views, their publishing and join tasks, and feature lookup for predictions.</summary>
    /// <param name="roles">The silo's roles.</param>
    public static IServiceCollection AddOrleansMlFeatures(
        this IServiceCollection services,
        IReadOnlyList<string> roles
    ) =>
        services
            .AddSingleton<FeatureViews>()
            .AddSingleton<DeletionRule, FeatureViewRule>()
            .AddSingleton<UsageSource, FeatureViewUsages>()
            .AddSingleton<ViewFiles>()
            .AddSingleton<ViewBuilder>()
            .AddShardWork<DigestWork>(DigestWork.Name)
            .AddShardWork<SegmentWork>(SegmentWork.Name)
            .AddShardWork<JoinWork>(JoinWork.Name)
            .AddSingleton<ViewReadGuard>()
            .AddSingleton<FeatureStore>()
            .AddSingleton(provider => new EventFeatures(
                provider.GetRequiredService<FeatureStore>()
            ))
            .AddSingleton<FeatureNotices>()
            .AddSingleton<TopicTables>()
            .AddSingleton<TrainingSets>()
            .AddSingleton<IInputFeatures, InputFeatures>()
            // Lazy breaks a cycle: predictions look up features, which may themselves be model predictions.
            .AddSingleton(provider => new Lazy<IInputFeatures>(
                provider.GetRequiredService<IInputFeatures>
            ))
            .AddWork<TrainingSetWork>(TrainingSetWork.Kind, rules =>
            {
                rules.Version = TrainingSetWork.Version;
                rules.Slots = _ => roles.Contains(SiloRoles.Train) ? 1 : 0;
            })
            .AddWork<PublishWork>(PublishWork.Kind, rules =>
                rules.Slots = _ => roles.Contains(SiloRoles.Train) ? 1 : 0
            );
}
