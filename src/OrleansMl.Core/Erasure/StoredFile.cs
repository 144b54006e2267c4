using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Erasure;

/// <summary>A reference to an artifact.</summary>
/// <param name="Owner">The owner of the reference.</param>
/// <param name="Artifact">The content.</param>
/// <param name="Root">The root of a file that an MLflow client logged; otherwise null.</param>
/// <param name="Path">That file's path.</param>
public sealed record StoredFile(string Owner, ArtifactId Artifact, string? Root, string? Path);
