namespace OrleansMl.Core.Artifacts;

/// <summary>Thrown when an artifact's content does not match its hash.</summary>
public sealed class ArtifactCorruptException(string message, Exception? innerException = null)
    : IOException(message, innerException);
