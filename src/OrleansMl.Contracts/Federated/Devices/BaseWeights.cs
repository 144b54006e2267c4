using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Contracts.Federated;

/// <summary>The weights file from which a round starts.</summary>
public sealed record BaseWeights
{
    /// <summary>The file's hash.</summary>
    public required ArtifactId Sha256 { get; init; }

    /// <summary>The file's size in bytes.</summary>
    public required long Bytes { get; init; }
}
