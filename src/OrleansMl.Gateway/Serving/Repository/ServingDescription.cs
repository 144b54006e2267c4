using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Repository;

/// <summary>Provides model configuration and statistics for the protocol's extensions.</summary>
internal sealed class ServingDescription(
    ModelRoutes routes,
    IModelSource source,
    AccessPolicy policy,
    IServingStatistics statistics
)
{
    public async Task<ModelConfiguration> ConfigurationAsync(
        string model,
        string reference,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await routes.GetAsync(model, cancellationToken);
        var version = VersionReferences.Resolve(snapshot.Model, reference);
        return ModelConfiguration.Of(
            await source.FindVersionAsync(version, cancellationToken)
                ?? throw new NotFoundException($"Model version {version} was not found."),
            snapshot
        );
    }

    /// <summary>
    /// Gets statistics for one version, for a model's versions that received requests (or its served version if none did), or, without a model,
    /// for all versions that received requests.
    /// </summary>
    public async Task<IReadOnlyList<VersionStatistics>> StatisticsAsync(
        string model,
        string reference,
        Caller caller,
        CancellationToken cancellationToken
    )
    {
        if (model.Length == 0)
        {
            // Shared models are left out, because their statistics include other projects' requests.
            var own = policy.Visible(
                caller.Grant,
                Permission.Read | Permission.Predict,
                kind: null
            );
            return
            [
                .. (await statistics.ListAsync(model: null, cancellationToken)).Where(of =>
                    caller.Models.Permit(of.Version.Name) && own?.Includes(of.Version.Name) != false
                ),
            ];
        }

        var snapshot = await routes.GetAsync(model, cancellationToken);
        var version = VersionReferences.Resolve(snapshot.Model, reference);
        if (reference.Length > 0)
            return [await statistics.GetAsync(version, cancellationToken)];
        var called = await statistics.ListAsync(model, cancellationToken);
        return called.Count > 0 ? called : [await statistics.GetAsync(version, cancellationToken)];
    }
}
