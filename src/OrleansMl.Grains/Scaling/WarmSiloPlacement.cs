namespace OrleansMl.Grains.Scaling;

/// <summary>The silo's default placement, restricted to silos that have warmed up.</summary>
internal sealed class WarmSiloPlacement : PlacementStrategy;
