using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Monitoring;
using OrleansMl.Services.Serving.Explanations;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>The world's models know no training data.</summary>
public sealed class WorldReferences(ClusterWorld world) : IExplanationReferences
{
    public Task<VersionProfile> GetAsync(
        ModelVersionId version,
        RouteSnapshot route,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            ProfileBuilder.Build(world.Versions[version.ToString()], null, new WatchPolicy())
        );
}
