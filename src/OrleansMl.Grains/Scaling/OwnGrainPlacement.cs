using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Orleans.Metadata;
using Orleans.Placement;
using Orleans.Runtime.Placement;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Scaling;

/// <summary>Applies the placement rules that hold for all of OrleansMl's grains, and for none of a hosting application's.</summary>
internal sealed class OwnGrainPlacement(OwnAssemblies own)
    : IPlacementStrategyResolver,
        IGrainPropertiesProvider
{
    // A placement attribute would be published to the cluster, where a silo of the previous release could not resolve it.
    public bool TryResolvePlacementStrategy(
        GrainType grainType,
        GrainProperties? properties,
        [MaybeNullWhen(false)] out PlacementStrategy result
    )
    {
        result =
            properties?.Properties is { } values
            && own.ContainsName(values.GetValueOrDefault(WellKnownGrainTypeProperties.FullTypeName))
            && !values.ContainsKey(WellKnownGrainTypeProperties.PlacementStrategy)
                ? new WarmSiloPlacement()
                : null;
        return result is not null;
    }

    // An application may enable Orleans' rebalancer or repartitioner, which would drop in-memory state such as a round's partial sums.
    public void Populate(
        Type grainClass,
        GrainType grainType,
        Dictionary<string, string> properties
    )
    {
        if (own.Contains(grainClass))
            properties[WellKnownGrainTypeProperties.Immovable] = ((byte)ImmovableKind.Any).ToString(
                CultureInfo.InvariantCulture
            );
    }
}
