using Orleans.Placement;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Placement;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>Selects the silos that have the required role.</summary>
internal sealed class RequireRoleFilterDirector(ISiloMetadataCache metadata)
    : IPlacementFilterDirector
{
    public IEnumerable<SiloAddress> Filter(
        PlacementFilterStrategy filterStrategy,
        PlacementTarget target,
        IEnumerable<SiloAddress> silos
    )
    {
        var role = ((RequireRoleFilterStrategy)filterStrategy).Role;
        return silos.Where(silo => metadata.Has(silo, SiloMetadataKeys.Roles, role));
    }
}
