using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Limits;
using OrleansMl.Core.Security;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Security;

namespace OrleansMl.Grains.Security;

internal static class AccessRegistration
{
    /// <summary>Adds API keys, projects and limits.</summary>
    public static void AddAccess(this IServiceCollection services)
    {
        services.AddCheckedOptions<KeyRingOptions>(KeyRingOptions.Section);
        services.TryAddSingleton<KeyRing>();
        services.TryAddSingleton<ClusterKeyRing>();
        services.TryAddSingleton<IProjects, ReplicatedProjects>();
        services.TryAddSingleton<AccessPolicy>();
        services.AddSingleton<KeyRingPush>();
        services.AddCheckedOptions<LimitOptions>(LimitOptions.Section);
        services.AddSingleton<RuleAudit>();
        services.AddProjectIsolation();
    }
}
