using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion;

/// <summary>
/// Deletes, restores and purges resources of every kind. One grain does this for the cluster, one change at a time, and the service
/// provider returns a reference to it. Callers check access. A change that has begun is not cancelled.
/// </summary>
[Alias("oml.IDeletions")]
public interface IDeletions : IGrainWithStringKey
{
    // A project can have thousands of resources.
    private const string Timeout = "01:00:00";

    /// <summary>Deletes a resource and what belongs to it. Repeating the call while the resource is in the trash has no effect.</summary>
    /// <exception cref="Contracts.NotFoundException">The resource neither exists nor is in the trash.</exception>
    /// <exception cref="Contracts.ConflictException">The resource is in use.</exception>
    [Alias("Delete")]
    [ResponseTimeout(Timeout)]
    Task<DeletionResult> DeleteAsync(
        ResourceRef resource,
        DeleteOptions options,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Restores a resource from the trash, with everything that was deleted with it.</summary>
    [Alias("Restore")]
    [ResponseTimeout(Timeout)]
    Task<DeletionResult> RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    );

    /// <summary>Purges a resource from the trash. A newer resource with the same name is not affected.</summary>
    /// <exception cref="Contracts.ConflictException">A confirmation is given, and is not that of the current preview.</exception>
    [Alias("Purge")]
    [ResponseTimeout(Timeout)]
    Task<DeletionResult> PurgeAsync(
        ResourceRef resource,
        string? confirmation,
        CancellationToken cancellationToken
    );

    /// <summary>Lists what purging a resource would delete.</summary>
    [Alias("PreviewPurge")]
    [ResponseTimeout(Timeout)]
    Task<DeletionResult> PreviewPurgeAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    );

    /// <summary>Purges the leftover tasks of a project that has no other resources, not even in the trash, but keeps the project.</summary>
    [Alias("ClearProject")]
    [ResponseTimeout(Timeout)]
    Task ClearProjectAsync(string project, string by, CancellationToken cancellationToken);

    /// <summary>Protects an existing resource from retention policies and from deletion without force.</summary>
    [Alias("Pin")]
    [ResponseTimeout(Timeout)]
    Task PinAsync(ResourceRef resource, string by, CancellationToken cancellationToken);

    /// <summary>Lists the trash of all projects, newest first, including what was deleted with another resource.</summary>
    [Alias("ListTrash")]
    Task<IReadOnlyList<TrashEntry>> ListTrashAsync(CancellationToken cancellationToken);

    /// <summary>Lists the owners of the artifact references that the trash holds. One that ends in <c>/</c> is a prefix.</summary>
    [Alias("ListTrashOwners")]
    Task<IReadOnlyList<string>> ListTrashOwnersAsync(CancellationToken cancellationToken);

    /// <summary>Applies the retention policies of some projects now.</summary>
    /// <exception cref="Contracts.ConflictException">A confirmation is given, and is not that of a current dry run.</exception>
    [Alias("ApplyRetention")]
    [ResponseTimeout(Timeout)]
    Task<DeletionResult> ApplyRetentionAsync(
        string[] projects,
        bool dryRun,
        string? confirmation,
        CancellationToken cancellationToken
    );

    /// <summary>Finishes interrupted changes, purges the expired trash and applies all retention policies.</summary>
    [Alias("Sweep")]
    [ResponseTimeout(Timeout)]
    Task<DeletionResult> SweepAsync(CancellationToken cancellationToken);
}
