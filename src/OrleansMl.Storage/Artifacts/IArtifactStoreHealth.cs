namespace OrleansMl.Storage.Artifacts;

/// <summary>Reports the recent failures of a remote artifact store.</summary>
public interface IArtifactStoreHealth
{
    /// <summary>The message of a request that failed within the last minute, unless a write has succeeded since; otherwise null.</summary>
    string? Problem { get; }
}
