using Orleans.Placement;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Placement;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>
/// Selects the silo named by the grain's key. If a restarted silo overlaps with its predecessor, the newer one wins.
/// </summary>
internal sealed class OnNamedSiloFilterDirector(ISiloMetadataCache metadata)
    : IPlacementFilterDirector
{
    public IEnumerable<SiloAddress> Filter(
        PlacementFilterStrategy filterStrategy,
        PlacementTarget target,
        IEnumerable<SiloAddress> silos
    )
    {
        var name = target.GrainIdentity.Key.ToString();
        return silos
            .Where(silo => metadata.NameOf(silo) == name)
            .OrderByDescending(silo => silo.Generation)
            .Take(1);
    }
}
