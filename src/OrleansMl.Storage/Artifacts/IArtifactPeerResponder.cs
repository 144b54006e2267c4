namespace OrleansMl.Storage.Artifacts;

/// <summary>Serves local artifacts to other silos. The silo maps <c>GET</c> and <c>HEAD /internal/artifacts/{id}</c> to it and writes the response.</summary>
public interface IArtifactPeerResponder
{
    /// <summary>Handles an artifact request.</summary>
    /// <param name="id">The id in the path.</param>
    /// <param name="authorization">The header <c>Authorization</c>, or null.</param>
    /// <param name="range">The header <c>Range</c>, or null.</param>
    /// <returns>The response, which the caller disposes after writing the body (omitted for HEAD).</returns>
    Task<ArtifactPeerResponse> HandleAsync(
        string id,
        string? authorization,
        string? range,
        CancellationToken cancellationToken
    );
}
