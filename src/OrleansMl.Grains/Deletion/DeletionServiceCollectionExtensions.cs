using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Effects;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Deletion.Rules;
using OrleansMl.Services.Effects;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Deletion;

/// <summary>Registers deletion on a silo.</summary>
public static class DeletionServiceCollectionExtensions
{
    /// <summary>Adds <see cref="IDeletions"/> and its periodic sweep. Each subject adds the rules for its own resources.</summary>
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
        services.AddSingleton<TrashBin>();
        services.AddSingleton<TrashRows>();
        services.AddSingleton<LineageStubs>();
        services.AddSingleton<RetentionPins>();
        services.AddSingleton<PurgedShares>();

        // The dependents that block a deletion are also the ones that a change affects.
        services.AddSingleton<IChangeEffects, ChangeEffects>();
        services.AddSingleton(provider => new Lazy<IChangeEffects>(
            provider.GetRequiredService<IChangeEffects>
        ));
        services.AddSingleton<ModelEffects>();
        services.AddSingleton<DatasetEffects>();
        services.AddSingleton<FeatureViewEffects>();

        services.AddSingleton<DeletionRule, ProjectRule>();
        services.AddSingleton<DeletionRule, TaskRule>();
        return services;
    }
}
