namespace OrleansMl.Services.Deletion.Planning;

/// <summary>Lists what the resources of one subject refer to. Deletion and the effects of a change ask every source.</summary>
internal abstract class UsageSource
{
    public abstract UsageOrder Order { get; }

    /// <summary>Lists the references in all projects.</summary>
    public virtual IAsyncEnumerable<ResourceUsage> ListAsync(ClusterScan scan) =>
        AsyncEnumerable.Empty<ResourceUsage>();

    /// <summary>Lists the references of users that count only while they are used themselves.</summary>
    /// <param name="direct">What <see cref="ListAsync"/> returned, for all sources.</param>
    public virtual IAsyncEnumerable<ResourceUsage> ListIndirectAsync(
        IReadOnlyList<ResourceUsage> direct,
        ClusterScan scan
    ) => AsyncEnumerable.Empty<ResourceUsage>();

    /// <summary>Lists the earlier model versions that a user needs because it cannot follow its reference; none for another source's user.</summary>
    public virtual Task<List<int>> ListHeldAsync(
        ResourceUsage usage,
        CancellationToken cancellationToken
    ) => Task.FromResult<List<int>>([]);
}
