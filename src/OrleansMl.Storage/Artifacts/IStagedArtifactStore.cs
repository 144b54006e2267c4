using OrleansMl.Core.Artifacts;

namespace OrleansMl.Storage.Artifacts;

/// <summary>A store that needs an artifact's ID and size before its bytes. Accepting staged files avoids a second copy.</summary>
internal interface IStagedArtifactStore
{
    /// <summary>Stores staged bytes; they stay staged.</summary>
    Task<ArtifactInfo> PutStagedAsync(StagedArtifact staged, CancellationToken cancellationToken);
}
