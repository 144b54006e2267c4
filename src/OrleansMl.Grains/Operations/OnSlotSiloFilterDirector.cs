using Orleans.Placement;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Placement;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Operations;

/// <summary>
/// Selects the silo named in the slot's key, provided that it has the train role and the slot's accelerator. If a
/// restarted silo overlaps with its predecessor, the newer one wins.
/// </summary>
internal sealed class OnSlotSiloFilterDirector(ISiloMetadataCache metadata)
    : IPlacementFilterDirector
{
    public IEnumerable<SiloAddress> Filter(
        PlacementFilterStrategy filterStrategy,
        PlacementTarget target,
        IEnumerable<SiloAddress> silos
    )
    {
        var slot = SlotKey.Parse(target.GrainIdentity.Key.ToString() ?? "");
        if (slot is null)
            return [];
        return silos
            .Where(silo =>
                metadata.NameOf(silo) == slot.Silo
                && metadata.Has(silo, SiloMetadataKeys.Roles, SiloRoles.Train)
                && metadata.Has(silo, SiloMetadataKeys.Accelerators, slot.Accelerator)
            )
            .OrderByDescending(silo => silo.Generation)
            .Take(1);
    }
}
