using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>
/// An immutable store addressed by SHA-256. Content is durable once <see cref="PutAsync"/> returns, and complete reads are verified against the
/// hash. One contract suite runs against every implementation.
/// </summary>
public interface IArtifactStore
{
    /// <summary>Stores a stream without buffering it in memory. Existing content is kept and its garbage collection age is reset.</summary>
    /// <exception cref="IOException">The store is full or unavailable. Partial writes are never readable.</exception>
    Task<ArtifactInfo> PutAsync(Stream content, CancellationToken cancellationToken);

    /// <summary>Stores a seekable model file like <see cref="PutAsync"/>. The store may keep tensors that files have in common only once.</summary>
    Task<ArtifactInfo> PutModelAsync(Stream file, CancellationToken cancellationToken) =>
        PutAsync(file, cancellationToken);

    /// <summary>
    /// Stores a seekable file like <see cref="PutAsync"/>. The store may keep only its difference from a similar artifact, which must be
    /// referenced now, and which then lives as long as the file. So the file must not be a copy from which something was erased.
    /// </summary>
    Task<ArtifactInfo> PutChangedAsync(
        Stream file,
        ArtifactId original,
        CancellationToken cancellationToken
    ) => PutAsync(file, cancellationToken);

    /// <summary>Returns an artifact's metadata, or null if it is not in this store.</summary>
    Task<ArtifactInfo?> FindAsync(ArtifactId id, CancellationToken cancellationToken);

    /// <summary>
    /// Opens a forward-only stream over an artifact or a range of it. A full read throws <see cref="ArtifactCorruptException"/> at its end if
    /// the hash does not match.
    /// </summary>
    /// <exception cref="ArtifactNotFoundException">The artifact is not in this store.</exception>
    Task<Stream> OpenReadAsync(
        ArtifactId id,
        ArtifactRange? range,
        CancellationToken cancellationToken
    );

    IAsyncEnumerable<ArtifactInfo> ListAsync(CancellationToken cancellationToken);

    /// <summary>Deletes an artifact. Returns false if it did not exist.</summary>
    Task<bool> DeleteAsync(ArtifactId id, CancellationToken cancellationToken);
}
