namespace OrleansMl.Contracts.Artifacts;

/// <summary>The storage that projects and the cluster use.</summary>
public sealed record StorageUsage
{
    /// <summary>The projects that the caller may read.</summary>
    public IReadOnlyList<ProjectStorageUsage> Projects { get; init; } = [];

    /// <summary>The totals; null if one project was requested, or if the caller may not read every project.</summary>
    public ClusterStorageUsage? Cluster { get; init; }
}
