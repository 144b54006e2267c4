using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Placement;
using Orleans.Runtime.Placement;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Scaling;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Residency;

namespace OrleansMl.Grains.Scaling;

internal static class PlacementRegistration
{
    /// <summary>Adds the placement and the rebalancing of grains.</summary>
    public static void AddPlacement(this IServiceCollection services)
    {
        services.AddPlacementFilter<OnSlotSiloFilterStrategy, OnSlotSiloFilterDirector>(
            ServiceLifetime.Transient
        );
        services.AddPlacementFilter<RequireRoleFilterStrategy, RequireRoleFilterDirector>(
            ServiceLifetime.Transient
        );
        services.AddPlacementFilter<OnNamedSiloFilterStrategy, OnNamedSiloFilterDirector>(
            ServiceLifetime.Transient
        );

        services.AddKeyedSingleton<IClusterMembershipService, ParticipatingSilos>(
            ParticipatingSilos.Key
        );
        services.AddSingleton<WarmSilos>();
        services.AddSingleton<PeerReports>();
        services.AddHostedService<WarmUpWatcher>();
        services.AddHostedService<SiloWarmUp>();

        services.AddSingleton<IPlacementStrategyResolver, OwnGrainPlacement>();
        services.AddSingleton<IGrainPropertiesProvider, OwnGrainPlacement>();
        services.AddPlacementDirector<WarmSiloPlacement, WarmSiloPlacementDirector>();

        services.AddCheckedOptions<RebalancingOptions>(RebalancingOptions.Section);
        // Orleans creates call filters before the services that make grain calls.
        services.AddSingleton(p => new Lazy<PeerReports>(p.GetRequiredService<PeerReports>));
        services.AddSingleton<GrainRebalancer>();
        services.AddSingleton<IIncomingGrainCallFilter>(p =>
            p.GetRequiredService<GrainRebalancer>()
        );
    }
}
