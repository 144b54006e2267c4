namespace OrleansMl.Storage.Artifacts;

/// <summary>Provides the other silos' artifact addresses. Registered by the silo; without it, a local store queries no peers.</summary>
public interface IArtifactPeers
{
    /// <summary>Base addresses of the other silos that are alive, best first, without this one: <c>http://10.0.0.2:8080/</c>.</summary>
    Task<IReadOnlyList<Uri>> GetAsync(CancellationToken cancellationToken);
}
