namespace OrleansMl.Client.Endpoints;

/// <summary>Discovers the current endpoints.</summary>
internal interface IEndpointSource
{
    /// <summary>Lists the endpoints, or returns an empty list if the endpoints are unknown.</summary>
    /// <param name="known">The known endpoints that can be queried, ordered by how likely they are to respond.</param>
    /// <param name="cancellationToken">Cancels the look-up.</param>
    Task<IReadOnlyList<Uri>> ListAsync(
        IReadOnlyList<Uri> known,
        CancellationToken cancellationToken
    );
}
