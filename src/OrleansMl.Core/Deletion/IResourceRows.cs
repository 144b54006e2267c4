using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Core.Deletion;

/// <summary>
/// Hides and removes a resource's database rows outside grain state. Every call is idempotent. Here, the name of an experiment or
/// tracked run is its ID.
/// </summary>
public interface IResourceRows
{
    /// <summary>Hides the rows of a model, model version, topic or tracked run.</summary>
    Task TrashAsync(ResourceRef resource, CancellationToken cancellationToken);

    /// <summary>Makes the hidden rows visible again.</summary>
    /// <exception cref="ConflictException">Another resource has taken the name.</exception>
    Task RestoreAsync(ResourceRef resource, CancellationToken cancellationToken);

    /// <summary>Removes the rows of a resource that is in the trash.</summary>
    Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken);

    /// <summary>Removes the history and outcomes of a model that has no versions left.</summary>
    Task PurgeMonitoringAsync(string model, CancellationToken cancellationToken);

    /// <summary>Lists the owners of the tracked files of a model version, experiment or tracked run.</summary>
    Task<IReadOnlyList<string>> ListFileOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    );
}
