using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Frees and verifies storage on demand in the whole cluster. Every call is idempotent, and safe while other work runs.</summary>
public interface IStorageMaintenance
{
    /// <summary>Lists the files that would become garbage if some owners released their references, with their sizes in bytes.</summary>
    /// <param name="owners">Owners as in <see cref="IArtifactReferences"/>. One that ends in <c>/</c> or <c>@</c> is a prefix.</param>
    Task<IReadOnlyDictionary<ArtifactId, long>> FindExclusiveAsync(
        IReadOnlyCollection<string> owners,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes unreferenced files from the store and from every silo's cache, without waiting for the grace period.</summary>
    /// <param name="only">The files to consider, or null to scan the whole store.</param>
    /// <exception cref="UnavailableException">A silo did not respond.</exception>
    Task<GarbageCollectionResult> CollectAsync(
        IReadOnlyCollection<ArtifactId>? only,
        CancellationToken cancellationToken
    );

    /// <summary>Compacts the database. Afterwards, deleted rows are in neither SQLite's file nor its write-ahead log.</summary>
    /// <exception cref="UnavailableException">The database is busy, or the disk is too full.</exception>
    Task<CompactionResult> CompactAsync(CancellationToken cancellationToken);

    /// <summary>Checks the hashes of one page of the referenced files, and optionally repairs them from an intact copy.</summary>
    /// <param name="after">The last file of the previous page, or null.</param>
    /// <exception cref="UnavailableException">A silo or the store did not respond.</exception>
    Task<StorageVerification> VerifyAsync(
        ArtifactId? after,
        bool repair,
        CancellationToken cancellationToken
    );
}
