using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <param name="Id">The content's SHA-256.</param>
/// <param name="StoredAt">When this store received the artifact. Garbage collection skips recent artifacts.</param>
public sealed record ArtifactInfo(ArtifactId Id, long Bytes, DateTimeOffset StoredAt)
{
    /// <summary>The parts of a model file that is stored split; null for a file that is stored whole.</summary>
    public ArtifactLayout? Layout { get; init; }
}
