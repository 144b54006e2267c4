using Orleans.Runtime.Placement;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Scaling;

/// <inheritdoc cref="WarmSiloPlacement"/>
internal sealed class WarmSiloPlacementDirector(
    WarmSilos warm,
    PlacementStrategy defaultStrategy,
    PlacementDirectorResolver directors,
    ClusterLinks? links = null
) : IPlacementDirector
{
    public Task<SiloAddress> OnAddActivation(
        PlacementStrategy strategy,
        PlacementTarget target,
        IPlacementContext context
    )
    {
        var compatible = context.GetCompatibleSilos(target);
        if (
            links?.Status.Suspended is { Count: > 0 } suspended
            && compatible.Except(suspended).ToArray() is [_, ..] others
        )
            compatible = others;

        if (IPlacementDirector.GetPlacementHint(target.RequestContextData, compatible) is { } hint)
            return Task.FromResult(hint);

        var narrowed = new NarrowedContext(context, [.. warm.Prefer(compatible, silo => silo)]);
        return directors
            .GetPlacementDirector(defaultStrategy)
            .OnAddActivation(defaultStrategy, target, narrowed);
    }

    private sealed class NarrowedContext(IPlacementContext inner, SiloAddress[] silos)
        : IPlacementContext
    {
        public SiloAddress LocalSilo => inner.LocalSilo;

        public SiloStatus LocalSiloStatus => inner.LocalSiloStatus;

        public SiloAddress[] GetCompatibleSilos(PlacementTarget target) => silos;

        public IReadOnlyDictionary<ushort, SiloAddress[]> GetCompatibleSilosWithVersions(
            PlacementTarget target
        ) =>
            inner
                .GetCompatibleSilosWithVersions(target)
                .ToDictionary(pair => pair.Key, pair => pair.Value.Intersect(silos).ToArray());
    }
}
