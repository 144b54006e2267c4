using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Grains.Scoring;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Grains.Scoring;

internal static class ScoringRegistration
{
    /// <summary>Adds scoring jobs.</summary>
    public static void AddScoring(this IServiceCollection services)
    {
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
        services.TryAddSingleton<ScoringSubmission>();
        services.TryAddSingleton<ITrainingConventions, TrainingConventions>();
        services.AddSingleton<ScoreDelivery>();
        services.AddSingleton<DeletionRule, ScheduleRule>();
        services.AddSingleton<DeletionRule, JobRule>();
        services.AddSingleton<UsageSource, ScheduleUsages>();
        services.AddSingleton<UsageSource, ScoringJobUsages>();
    }
}
