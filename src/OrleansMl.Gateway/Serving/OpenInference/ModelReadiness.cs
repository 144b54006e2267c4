namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>Confirms that a model version is loaded.</summary>
internal sealed record ModelReadiness
{
    /// <summary>The model name.</summary>
    public required string Name { get; init; }

    /// <summary>Always true. A version that cannot be loaded returns an error.</summary>
    public bool Ready { get; init; }
}
