using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>A named file of a run, a logged model or a registered version.</summary>
/// <param name="Path">The path below its root, with <c>/</c> between folders.</param>
/// <param name="Artifact">The content.</param>
/// <param name="Bytes">The size.</param>
public sealed record TrackedFile(string Path, ArtifactId Artifact, long Bytes);
