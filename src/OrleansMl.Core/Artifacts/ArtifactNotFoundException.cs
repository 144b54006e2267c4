namespace OrleansMl.Core.Artifacts;

/// <summary>No store has the artifact.</summary>
public sealed class ArtifactNotFoundException(string message, Exception? innerException = null)
    : IOException(message, innerException)
{
    /// <summary>Whether other silos were asked, so that a silo which is not running now may have the artifact.</summary>
    public bool MayBeOnAbsentSilo { get; init; }
}
