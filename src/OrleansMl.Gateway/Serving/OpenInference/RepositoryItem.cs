namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>A model version in the repository index.</summary>
internal sealed record RepositoryItem
{
    /// <summary>The model name.</summary>
    public required string Name { get; init; }

    /// <summary>The model version.</summary>
    public required string Version { get; init; }

    /// <summary>READY or UNAVAILABLE.</summary>
    public required string State { get; init; }

    /// <summary>The reason the version is unavailable; otherwise empty.</summary>
    public required string Reason { get; init; }
}
