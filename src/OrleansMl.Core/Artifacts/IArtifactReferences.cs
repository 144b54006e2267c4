using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Tracks the references that protect artifacts from garbage collection. An owner's references are written before the state that names the artifacts.</summary>
public interface IArtifactReferences
{
    /// <summary>Adds references for an owner (<c>dataset/fashion@1</c>, <c>run/…</c>, <c>model/churn@7</c>). Idempotent.</summary>
    Task AddAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Adds the references of a dataset's newest version, like <see cref="AddAsync"/>, but may write only how they differ from
    /// <paramref name="previous"/>, the files of the version before it.
    /// </summary>
    Task AddNextVersionAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        IReadOnlyCollection<ArtifactId> previous,
        CancellationToken cancellationToken
    ) => AddAsync(owner, artifacts, cancellationToken);

    /// <summary>Removes some of an owner's references.</summary>
    Task RemoveAsync(
        string owner,
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    );

    /// <summary>Removes an owner and all its references.</summary>
    Task ReleaseAsync(string owner, CancellationToken cancellationToken);

    /// <summary>Returns the given artifacts that have no references. A reference to a split file counts for its parts.</summary>
    Task<IReadOnlySet<ArtifactId>> FindUnreferencedAsync(
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Lists the references of owners that start with a prefix. Owners are returned without their trailing digits, so an artifact
    /// that many versions of a dataset contain is listed once.
    /// </summary>
    Task<IReadOnlyList<(string Owner, ArtifactId Artifact)>> ListAsync(
        string ownerPrefix,
        CancellationToken cancellationToken
    );

    /// <summary>Lists the owners that reference an artifact.</summary>
    Task<IReadOnlyList<string>> FindOwnersAsync(
        ArtifactId artifact,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the references of owners that start with a prefix, which must not include a dataset's version number.</summary>
    Task<IReadOnlyList<ArtifactReference>> ReadAsync(
        string ownerPrefix,
        CancellationToken cancellationToken
    );

    /// <summary>Reads all references to some artifacts, including those to the files that they are parts of.</summary>
    Task<IReadOnlyList<ArtifactReference>> ReadAsync(
        IReadOnlyCollection<ArtifactId> artifacts,
        CancellationToken cancellationToken
    );
}
