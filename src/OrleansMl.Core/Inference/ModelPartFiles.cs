using OrleansMl.Core.Artifacts;

namespace OrleansMl.Core.Inference;

/// <summary>The separately stored parts of a model file, which sessions can share.</summary>
/// <param name="Scope">Only sessions with the same scope share memory.</param>
/// <param name="Paths">The file of each part. The files are needed only while the model loads.</param>
public sealed record ModelPartFiles(string Scope, IReadOnlyDictionary<ArtifactPart, string> Paths);
