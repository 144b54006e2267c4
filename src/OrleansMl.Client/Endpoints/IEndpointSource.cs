namespace OrleansMl.Client.Endpoints;

/// <summary>Discovers the current endpoints.</summary>
internal interface IEndpointSource
{
    /// <summary>Lists the endpoints; empty if they are unknown.</summary>
    /// <param name="known">Endpoints that can be queried, the most promising first.</param>
    /// <param name="cancellationToken">Cancels the look-up.</param>
    Task<IReadOnlyList<Uri>> ListAsync(
        IReadOnlyList<Uri> known,
        CancellationToken cancellationToken
    );
}
