using OrleansMl.Contracts.Models;
using OrleansMl.Core.Monitoring;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Provides training data profiles for explanation baselines.</summary>
public interface IExplanationReferences
{
    /// <summary>Gets a version's profile from the monitoring policy if there is one, otherwise from its lineage.</summary>
    Task<VersionProfile> GetAsync(
        ModelVersionId version,
        RouteSnapshot route,
        CancellationToken cancellationToken
    );
}
