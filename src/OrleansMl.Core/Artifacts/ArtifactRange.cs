namespace OrleansMl.Core.Artifacts;

/// <summary>A byte range of an artifact.</summary>
/// <param name="Offset">First byte, 0 or more.</param>
/// <param name="Length">The number of bytes, or null to read to the end. A range past the end is clamped.</param>
public readonly record struct ArtifactRange(long Offset, long? Length);
