using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>Checks an artifact's age and deletes it atomically, so that content that was just stored again survives.</summary>
public interface IArtifactExpiry
{
    /// <summary>Deletes an artifact if it was stored before the given time and is not in use. Returns false if it was kept or did not exist.</summary>
    Task<bool> DeleteOlderAsync(
        ArtifactId id,
        DateTimeOffset storedBefore,
        CancellationToken cancellationToken
    );
}
