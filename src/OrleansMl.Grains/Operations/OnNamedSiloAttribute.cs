using Orleans.Placement;

namespace OrleansMl.Grains.Operations;

/// <summary>Places a grain on the silo that its key names.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class OnNamedSiloAttribute()
    : PlacementFilterAttribute(new OnNamedSiloFilterStrategy());
