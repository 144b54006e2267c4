using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Tracking.Mirroring;

namespace OrleansMl.Services.Tracking;

internal static class TrackingServiceCollectionExtensions
{
    /// <summary>Adds the service that copies the cluster's runs into experiment tracking.</summary>
    public static void AddOrleansMlTracking(this IServiceCollection services)
    {
        services.AddSingleton<RunCopier>().AddSingleton<RunMirror>();
        services
            .AddSingleton<DeletionRule, TrackedRunRule>()
            .AddSingleton<DeletionRule, ExperimentRule>();
        services.AddHostedService(provider => provider.GetRequiredService<RunMirror>());
    }
}
