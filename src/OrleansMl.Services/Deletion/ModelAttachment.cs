using OrleansMl.Contracts.Models;
using OrleansMl.Services.Deletion.Planning;

namespace OrleansMl.Services.Deletion;

/// <summary>What a module keeps for a model, and must give up with it. By default, that is nothing. Purging must be idempotent.</summary>
internal abstract class ModelAttachment
{
    /// <summary>Adds what the deletion of a whole model involves.</summary>
    public virtual Task<ResourceDescription> DescribeAsync(
        ResourceDescription description,
        string model,
        ClusterScan scan
    ) => Task.FromResult(description);

    /// <summary>Lists what needs one version of a model.</summary>
    public virtual Task<IEnumerable<Dependent>> FindDependentsAsync(
        ModelSnapshot model,
        int version,
        ClusterScan scan
    ) => Task.FromResult<IEnumerable<Dependent>>([]);

    /// <summary>Checks whether something is stored under a model's name that a restore needs, and that a new model must not get.</summary>
    public virtual Task<bool> KeepsNameAsync(string model, CancellationToken cancellationToken) =>
        Task.FromResult(false);

    /// <summary>Removes what belongs to a version. The model's grain waits for this, so it must not be called.</summary>
    public virtual Task PurgeVersionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Removes what belongs to a model that has no versions left.</summary>
    public virtual Task PurgeModelAsync(string model, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
