using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Services.Maintenance;

/// <summary>Registers on-demand garbage collection and compaction.</summary>
public static class MaintenanceServiceCollectionExtensions
{
    /// <summary>Adds <see cref="IStorageMaintenance"/>, unless it is registered already.</summary>
    public static IServiceCollection AddStorageMaintenance(this IServiceCollection services)
    {
        services.TryAddSingleton<SiloStorages>();
        services.TryAddSingleton<StorageMaintenance>();
        services.TryAddSingleton<IStorageMaintenance>(provider =>
            provider.GetRequiredService<StorageMaintenance>()
        );
        return services;
    }
}
