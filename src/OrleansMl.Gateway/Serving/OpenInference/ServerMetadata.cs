namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>Describes the inference server.</summary>
internal sealed record ServerMetadata
{
    /// <summary>The server name.</summary>
    public required string Name { get; init; }

    /// <summary>The server version.</summary>
    public required string Version { get; init; }

    /// <summary>The supported protocol extensions.</summary>
    public required IReadOnlyList<string> Extensions { get; init; }
}
