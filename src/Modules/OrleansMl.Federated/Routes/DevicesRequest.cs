namespace OrleansMl.Federated.Routes;

/// <summary>A request to register devices in bulk, for simulations or migrations.</summary>
internal sealed record DevicesRequest
{
    /// <summary>The number of devices, 1 to 10,000.</summary>
    public required int Count { get; init; }

    /// <summary>The labels to assign to every device.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>The project whose jobs the devices take part in. Default: the caller's only project, or else the default project.</summary>
    public string? Project { get; init; }
}
