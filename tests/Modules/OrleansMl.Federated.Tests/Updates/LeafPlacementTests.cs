using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Runtime.Placement;
using OrleansMl.Federated.Updates;
using OrleansMl.Grains.Operations;
using OrleansMl.Grains.Scaling;
using OrleansMl.Grains.Tests.Operations;

namespace OrleansMl.Federated.Tests.Updates;

public sealed class LeafPlacementTests
{
    [Fact]
    public async Task Round_leaves_never_move_and_foreign_grains_keep_their_placement()
    {
        await using var cluster = await GrainCluster.StartAsync();
        var silo = cluster.Inner.Silos[0].ServiceProvider;
        var leaf = silo.GetRequiredService<GrainTypeResolver>()
            .GetGrainType(typeof(RoundLeafGrain));
        var foreign = cluster.Grains.GetGrain<IManagementGrain>(0).GetGrainId().Type;
        var properties = silo.GetRequiredService<GrainPropertiesResolver>();

        Assert.False(typeof(RoundLeafGrain).IsAssignableTo(typeof(IMovableGrain)));
        Assert.Equal(
            "3",
            properties.GetGrainProperties(leaf).Properties[WellKnownGrainTypeProperties.Immovable]
        );
        Assert.False(
            properties
                .GetGrainProperties(foreign)
                .Properties.ContainsKey(WellKnownGrainTypeProperties.Immovable)
        );
        Assert.IsNotType<WarmSiloPlacement>(
            silo.GetRequiredService<PlacementStrategyResolver>().GetPlacementStrategy(foreign)
        );
    }
}
