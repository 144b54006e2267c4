using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Repository;

/// <summary>What the protocol tells of models beside their tensors: configuration and statistics.</summary>
internal sealed class ServingDescription(
    ModelRoutes routes,
    IModelSource source,
    AccessPolicy policy,
    IServingStatistics statistics
)
{
    /// <summary>A version's configuration.</summary>
    public async Task<ModelConfiguration> ConfigurationAsync(
        string model,
        string reference,
        CancellationToken cancellationToken
    )
    {
        var snapshot = await routes.GetAsync(model, cancellationToken);
        var version = ModelRoutes.Resolve(snapshot.Model, reference);
        return ModelConfiguration.Of(
            await source.FindVersionAsync(version, cancellationToken)
                ?? throw new NotFoundException($"Model version {version} was not found."),
            snapshot
        );
    }

    /// <summary>Of a version; of the versions of a model that were called, or of its served one when none was; or, without a model, of all that were called.</summary>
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
        var version = ModelRoutes.Resolve(snapshot.Model, reference);
        if (reference.Length > 0)
            return [await statistics.GetAsync(version, cancellationToken)];
        var called = await statistics.ListAsync(model, cancellationToken);
        return called.Count > 0 ? called : [await statistics.GetAsync(version, cancellationToken)];
    }
}
