using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Projects;

/// <summary>Registers the checks of what tasks and definitions write.</summary>
public static class ProjectServiceCollectionExtensions
{
    /// <summary>Adds <see cref="ProjectStorage"/> and <see cref="ModelScopeGuard"/>; once, however often it is called.</summary>
    public static IServiceCollection AddProjectIsolation(this IServiceCollection services)
    {
        services.TryAddSingleton<ModelScopeGuard>();
        // A silo that neither serves nor trains needs the artifact store only once a quota is set.
        services.TryAddSingleton(provider => new Lazy<IArtifactStore>(
            provider.GetRequiredService<IArtifactStore>
        ));
        services.TryAddSingleton<ArtifactSizes>();
        services.TryAddSingleton<ProjectFiles>();
        services.TryAddSingleton<ProjectStorage>();
        services.TryAddSingleton<TrackedFiles>();
        services.TryAddSingleton<PrivateDatasets>();
        services.TryAddSingleton<IStorageUsage>(provider =>
            provider.GetRequiredService<ProjectStorage>()
        );
        return services;
    }
}
