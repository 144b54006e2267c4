using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Security;

public static class TrustServiceCollectionExtensions
{
    /// <summary>
    /// Registers this silo's replicas of the API keys and cluster keys, and the token service. Idempotent. Options come from their sections if
    /// the host binds them.
    /// </summary>
    public static IServiceCollection AddOrleansMlTrust(this IServiceCollection services)
    {
        services.AddOptions<KeyRingOptions>();
        services.AddOptions<ClusterTokenOptions>().ValidateOnStart();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<ClusterTokenOptions>>(
                new OptionsCheck<ClusterTokenOptions>($"{ClusterTokenOptions.Section}:")
            )
        );
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<KeyRing>();
        services.TryAddSingleton<IProjects, ReplicatedProjects>();
        services.TryAddSingleton<AccessPolicy>();
        services.TryAddSingleton<ClusterKeyRing>();
        services.TryAddSingleton<ClusterTokens>();
        services.TryAddSingleton<ClusterKeyRotation>();
        return services;
    }
}
