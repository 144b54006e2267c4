namespace OrleansMl.Gateway.Federated;

/// <summary>The ask for many devices at once: simulations, and moves from another system.</summary>
internal sealed record DevicesRequest
{
    /// <summary>How many, 1 to 10,000.</summary>
    public required int Count { get; init; }

    /// <summary>The labels of all of them.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>The project whose jobs the devices take part in. Default: the caller's only project, or else the default project.</summary>
    public string? Project { get; init; }
}
