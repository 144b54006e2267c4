using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Effects;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Effects;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Publishing;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Grains.Deletion;

/// <summary>Registers deletion on a silo.</summary>
public static class DeletionServiceCollectionExtensions
{
    /// <summary>Adds <see cref="IDeletions"/>, its rules and its periodic sweep.</summary>
    public static IServiceCollection AddOrleansMlDeletion(this IServiceCollection services)
    {
        services.AddCheckedOptions<DeletionOptions>(DeletionOptions.Section);
        services.AddSingleton(provider =>
            provider.GetRequiredService<IGrainFactory>().GetGrain<IDeletions>(DeletionGrain.Key)
        );
        services.AddHostedService<DeletionSweeper>();

        services.AddSingleton<DeletionLock>();
        services.AddSingleton<DeletionCommands>();
        services.AddSingleton<DeletionSweep>();
        services.AddSingleton<IRetentionPreview>(provider =>
            provider.GetRequiredService<DeletionSweep>()
        );
        services.AddSingleton<DeletionPlanner>();
        services.AddSingleton<RetentionPlanner>();
        services.AddSingleton<ExpiryPlanner>();
        services.AddSingleton<RetentionSettings>();
        services.AddSingleton<ResourceUsers>();
        services.AddSingleton<FlowUsages>();
        services.AddSingleton<TrashBin>();
        services.AddSingleton<TrashRows>();
        services.AddSingleton<LineageStubs>();
        services.AddSingleton<ModelCleanup>();
        services.AddSingleton<HeldVersions>();
        services.AddSingleton<CalledVersions>();
        services.AddSingleton<ModelBelongings>();
        services.AddSingleton<RetentionPins>();
        services.AddSingleton<PurgedShares>();

        // The dependents that block a deletion are also the ones that a change affects.
        services.AddSingleton<IChangeEffects, ChangeEffects>();
        services.AddSingleton(provider => new Lazy<IChangeEffects>(
            provider.GetRequiredService<IChangeEffects>
        ));
        services.AddSingleton<ModelEffects>();
        services.AddSingleton<DeviceEffects>();
        services.TryAddSingleton<DevicePublications>();
        services.AddSingleton<DatasetEffects>();
        services.AddSingleton<FeatureViewEffects>();

        // A project's resources are deleted in this order, and restored in reverse.
        services.AddSingleton<DeletionRule, ProjectRule>();
        services.AddSingleton<DeletionRule, FlowRule>();
        services.AddSingleton<DeletionRule, ScheduleRule>();
        services.AddSingleton<DeletionRule, TaskRule>();
        services.AddSingleton<DeletionRule, FederatedJobRule>();
        services.AddSingleton<DeletionRule, JobRule>();
        services.AddSingleton<DeletionRule, RunRule>();
        services.AddSingleton<DeletionRule, LabelingRule>();
        services.AddSingleton<DeletionRule, FeatureViewRule>();
        services.AddSingleton<DeletionRule, ModelRule>();
        services.AddSingleton<DeletionRule, DatasetRule>();
        services.AddSingleton<DeletionRule, TopicRule>();
        services.AddSingleton<DeletionRule, TrackedRunRule>();
        services.AddSingleton<DeletionRule, ExperimentRule>();
        return services;
    }
}
