using Orleans.Placement;

namespace OrleansMl.Grains.Operations;

/// <summary>Places a compute slot's grain on the silo named in its <c>silo/device</c> key.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class OnSlotSiloAttribute()
    : PlacementFilterAttribute(new OnSlotSiloFilterStrategy());
