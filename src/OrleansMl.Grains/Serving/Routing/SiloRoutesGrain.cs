using Orleans.Placement;
using OrleansMl.Contracts.Models;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Serving.Caching;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Grains.Serving.Routing;

/// <summary>Receives route changes and cache invalidations for one silo.</summary>
[GrainType("silo-routes")]
[Immovable]
[OnNamedSilo]
internal sealed class SiloRoutesGrain(ModelRoutes routes, ResponseCache cache)
    : Grain,
        ISiloRoutesGrain
{
    public Task ChangedAsync(string model, CancellationToken cancellationToken)
    {
        routes.Changed(model);
        return Task.CompletedTask;
    }

    public Task RefreshAsync(string model, CancellationToken cancellationToken) =>
        routes.CatchUpAsync(model).WaitAsync(cancellationToken);

    public Task UnloadedAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        cache.Drop(version);
        return Task.CompletedTask;
    }
}
