namespace OrleansMl.Core.Artifacts;

/// <summary>A remote artifact store rejected a request or did not respond.</summary>
public sealed class ArtifactStoreException(string message, Exception? innerException = null)
    : IOException(message, innerException);
