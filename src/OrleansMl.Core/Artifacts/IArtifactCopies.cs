using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Checks and repairs the copies of stored files that this silo can reach, bypassing every cache and fallback.</summary>
public interface IArtifactCopies
{
    /// <summary>Lists the referenced files and their parts, in the order of their IDs. A split file need not be stored whole.</summary>
    Task<IReadOnlyList<(ArtifactId Id, bool IsSplit)>> ListAsync(
        ArtifactId? after,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Reads the shared store's copy. Returns null if each silo has its own store.</summary>
    Task<CopyState?> CheckSharedAsync(ArtifactId id, CancellationToken cancellationToken);

    /// <summary>Reads the copy in this silo's store or cache.</summary>
    Task<CopyState> CheckLocalAsync(ArtifactId id, CancellationToken cancellationToken);

    /// <summary>Uploads this silo's copy to the shared store if it is intact, and otherwise replaces it with an intact one.</summary>
    /// <returns>Whether the target is now intact.</returns>
    Task<bool> RepairAsync(ArtifactId id, CancellationToken cancellationToken);
}
