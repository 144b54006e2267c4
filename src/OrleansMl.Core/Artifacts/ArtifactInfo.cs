using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <param name="Id">The content's SHA-256.</param>
/// <param name="StoredAt">When this store received the artifact. Garbage collection skips recent artifacts.</param>
public sealed record ArtifactInfo(ArtifactId Id, long Bytes, DateTimeOffset StoredAt)
{
    /// <summary>How the file is assembled from others; null if it is stored whole.</summary>
    public IArtifactAssembly? Assembly { get; init; }
}
