using OrleansMl.Contracts.Models;
using OrleansMl.Mlflow.Stores;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Mlflow.Lifecycle;

/// <summary>Shows deletion and projects the models that MLflow's clients have registered or logged.</summary>
internal sealed class MlflowModels(IRegistryStore registry, ILoggedModelStore loggedModels)
    : IModelRegistry
{
    public async Task<IEnumerable<(string Model, string Name)>> ListAsync(
        CancellationToken cancellationToken
    ) => (await registry.ListAsync(cancellationToken)).Select(model => (model.Model, model.Name));

    public async Task<
        IEnumerable<(ModelVersionId Version, DateTimeOffset CreatedAt)>
    > ListVersionsAsync(IReadOnlySet<string> models, CancellationToken cancellationToken) =>
        from each in await registry.ListVersionsAsync(models, cancellationToken)
        select (
            new ModelVersionId(each.Model, each.Version),
            DateTimeOffset.FromUnixTimeMilliseconds(each.CreatedAt)
        );

    public async Task<bool> ContainsAsync(string model, CancellationToken cancellationToken) =>
        await registry.FindAsync(model, cancellationToken) is not null;

    public async Task<bool> RetainsAsync(ModelVersionId version, ClusterScan scan)
    {
        var versions = await scan.OnceAsync(version.Name, () =>
            registry.ListVersionsAsync([version.Name], scan.Token)
        );
        return versions.Any(each =>
            each.Version == version.Version && each.Stage is "Staging" or "Production"
        );
    }

    public async Task<bool> UsesExperimentAsync(
        long experiment,
        CancellationToken cancellationToken
    ) => await loggedModels.ListAsync(experiment, cancellationToken) is not [];
}
