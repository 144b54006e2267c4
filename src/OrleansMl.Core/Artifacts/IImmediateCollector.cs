using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>One silo's part in a garbage collection without a grace period.</summary>
public interface IImmediateCollector
{
    /// <summary>Whether all silos use the same store, so that only one of them needs to scan it.</summary>
    bool IsStoreShared { get; }

    /// <summary>Deletes the unreferenced files of this silo's store.</summary>
    /// <param name="only">The files to consider, or null for all.</param>
    /// <param name="dryRun">Whether to count the files without deleting them.</param>
    /// <param name="findPending">Returns the given files that the <see cref="PendingArtifacts"/> of any silo protect.</param>
    Task<GarbageCollectionResult> CollectAsync(
        IReadOnlyCollection<ArtifactId>? only,
        bool dryRun,
        Func<ArtifactId[], Task<IReadOnlySet<ArtifactId>>> findPending,
        CancellationToken cancellationToken
    );

    /// <summary>Removes unreferenced files from this silo's cache of a shared store, and reports those that are in use as kept.</summary>
    Task<GarbageCollectionResult> TrimCacheAsync(
        IReadOnlyCollection<ArtifactId>? only,
        CancellationToken cancellationToken
    );
}
