namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>A request for the repository index.</summary>
// For OpenAPI only; RepositoryEndpoints parses the request.
internal sealed record RepositoryIndexBody
{
    /// <summary>Whether to list only the versions that are ready. The default is false.</summary>
    public bool Ready { get; init; }
}
