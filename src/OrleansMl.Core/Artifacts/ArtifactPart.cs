using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>A byte range of a file that is stored as an artifact of its own.</summary>
public sealed record ArtifactPart(ArtifactId Id, long Offset, long Bytes);
