using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Services.Deletion.Planning;

/// <summary>How the resources of one kind are deleted. Trashing, restoring and purging must be idempotent.</summary>
internal abstract class DeletionRule(string kind)
{
    /// <summary>One of <see cref="DeletionKinds"/>.</summary>
    public string Kind => kind;

    /// <summary>The kernel's kind before which a project's resources of this kind are deleted; null for a kind of the kernel itself.</summary>
    public virtual string? Precedes => null;

    /// <summary>Lists the resources in all projects, without their versions.</summary>
    public abstract Task<IEnumerable<ListedResource>> ListAsync(ClusterScan scan);

    /// <summary>Lists the versions of resources. Retention calls it every minute, so it must not query for each of many resources.</summary>
    public virtual Task<IEnumerable<ListedResource>> ListVersionsAsync(
        IReadOnlySet<string> names,
        ClusterScan scan
    ) => Task.FromResult<IEnumerable<ListedResource>>([]);

    /// <summary>Lists resources that the catalog already shows to be in use, which spares retention a plan for each. It may omit any.</summary>
    public virtual Task<IEnumerable<ResourceRef>> ListInUseAsync(
        IReadOnlyList<ListedResource> expired,
        ClusterScan scan
    ) => Task.FromResult<IEnumerable<ResourceRef>>([]);

    /// <summary>Describes a resource; returns null if it does not exist or is in the trash.</summary>
    public abstract Task<ResourceDescription?> DescribeAsync(
        ResourceRef resource,
        ClusterScan scan
    );

    /// <summary>Checks whether a trashed resource has left the trash in another way, usually because a new one took its name.</summary>
    public virtual async Task<bool> IsReplacedAsync(ResourceRef resource, ClusterScan scan) =>
        await DescribeAsync(resource, scan) is not null;

    /// <summary>Lists the owners of the resource's artifact references.</summary>
    public virtual Task<IReadOnlyList<string>> ListOwnersAsync(
        ResourceRef resource,
        CancellationToken cancellationToken
    ) => Task.FromResult<IReadOnlyList<string>>([]);

    public virtual Task TrashAsync(
        ResourceRef resource,
        bool force,
        string by,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    public virtual Task RestoreAsync(
        ResourceRef resource,
        string by,
        CancellationToken cancellationToken
    ) => Task.CompletedTask;

    /// <summary>Removes a trashed resource after its parts. Must leave a newer resource with the same name alone.</summary>
    public virtual Task PurgeAsync(ResourceRef resource, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}
