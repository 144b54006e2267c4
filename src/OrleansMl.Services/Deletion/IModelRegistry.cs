using OrleansMl.Contracts.Models;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion;

/// <summary>A module's own register of models. It may have models and versions that the catalog lacks.</summary>
internal interface IModelRegistry
{
    /// <summary>Lists each model's name in the cluster, and the one that the register shows.</summary>
    Task<IEnumerable<(string Model, string Name)>> ListAsync(CancellationToken cancellationToken);

    Task<IEnumerable<(ModelVersionId Version, DateTimeOffset CreatedAt)>> ListVersionsAsync(
        IReadOnlySet<string> models,
        CancellationToken cancellationToken
    );

    Task<bool> ContainsAsync(string model, CancellationToken cancellationToken);

    /// <summary>Checks whether retention policies must keep a version.</summary>
    Task<bool> RetainsAsync(ModelVersionId version, ClusterScan scan);

    /// <summary>Checks whether any of its models belongs to an experiment.</summary>
    Task<bool> UsesExperimentAsync(long experiment, CancellationToken cancellationToken);
}
